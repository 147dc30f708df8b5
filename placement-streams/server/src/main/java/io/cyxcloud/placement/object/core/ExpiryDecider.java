package io.cyxcloud.placement.object.core;

import io.cyxcloud.events.object.ObjectCommand.AbortUpload;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.ExpireUpload;
import io.cyxcloud.events.object.ObjectCommand.ExpireVersion;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.value.ReplicationState;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.placement.api.row.MarkerRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.VersionRow;
import io.cyxcloud.placement.lifecycle.core.Expirations;
import io.cyxcloud.placement.runtime.core.Decision;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides lifecycle expirations. An expiration acts like a delete request that cannot bypass object
 * lock. Only this class determines whether an item is due, so a late, duplicate or incorrect
 * command is harmless. As in S3, a due transition precedes the creation of a delete marker.
 */
final class ExpiryDecider {
    private ExpiryDecider() {}

    static Decision<ObjectEvent, ObjectReply> expire(
            ObjectState state, ExpireVersion expire, long logMs) {
        VersionRow newest = state.newest();
        VersionName name = expire.version();
        if (name != null) {
            VersionRow target = state.find(name);
            return target != null
                            && newest != null
                            && target.sequence() < newest.sequence()
                            && isDue(state, expire, target, logMs)
                    ? delete(state, expire, name, logMs)
                    : noChange();
        }
        return switch (newest) {
            case ObjectRow row ->
                    Expirations.isDue(state.lifecycle(), expire.key(), row.version(), logMs)
                                    && DueTransitions.of(state, expire.key(), row, logMs).isEmpty()
                            ? delete(state, expire, null, logMs)
                            : noChange();
            case MarkerRow marker ->
                    state.versions().size() == 1
                                    && Expirations.isDue(
                                            state.lifecycle(), expire.key(), marker, logMs)
                            ? delete(state, expire, marker.name(), logMs)
                            : noChange();
            case null -> noChange();
        };
    }

    static Decision<ObjectEvent, ObjectReply> abort(
            ObjectState state, ExpireUpload expire, long logMs) {
        return state.upload() != null
                        && Expirations.isUploadDue(
                                state.lifecycle(), expire.key(), state.upload().startedMs(), logMs)
                ? UploadDecider.abort(
                        state,
                        new AbortUpload(
                                expire.commandId(),
                                expire.bucket(),
                                expire.key(),
                                expire.upload(),
                                logMs,
                                expire.origin()))
                : noChange();
    }

    private static boolean isDue(
            ObjectState state, ExpireVersion expire, VersionRow noncurrent, long logMs) {
        List<VersionRow> newer =
                state.versions().stream()
                        .filter(version -> version.sequence() > noncurrent.sequence())
                        .toList();
        return Expirations.isDue(
                state.lifecycle(),
                expire.key(),
                noncurrent,
                newer.getLast().modifiedMs(),
                newer.size() - 1, // Excludes the current version.
                logMs);
    }

    private static Decision<ObjectEvent, ObjectReply> delete(
            ObjectState state, ExpireVersion expire, @Nullable VersionName name, long logMs) {
        VersionRow version = name == null ? null : state.find(name);
        // As in S3, a version outlasts an outage of the replication's target.
        if (version != null
                && state.rules().replicated()
                && ReplicationState.orNone(version.replication()).isQueued()) {
            return noChange();
        }
        return VersionDecider.decide(
                state,
                new DeleteObject(
                        expire.commandId(),
                        expire.bucket(),
                        expire.key(),
                        new Always(),
                        logMs,
                        name,
                        false,
                        false,
                        expire.origin()),
                logMs);
    }

    private static Decision<ObjectEvent, ObjectReply> noChange() {
        return Decision.reply(new ObjectAccepted());
    }
}
