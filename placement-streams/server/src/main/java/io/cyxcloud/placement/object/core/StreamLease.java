package io.cyxcloud.placement.object.core;

import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.CommitPart;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.query.ObjectReply;
import io.cyxcloud.events.query.ObjectReply.ObjectRejected;
import io.cyxcloud.events.query.Rejection;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.placement.runtime.core.Decision;
import java.util.List;

/**
 * Rejects the commit of a stream whose lease had expired when the command was appended, because its
 * shards may already be deleted. The writer records the lease end in the manifest and in every
 * placement, and the check uses log time. Every replay therefore decides the same, regardless of
 * configuration.
 */
public final class StreamLease {
    private StreamLease() {}

    /**
     * Returns the decision, or a rejection if it would commit a stream whose lease has expired.
     *
     * @param timeMs the partition's log time at the command, Unix ms
     */
    public static Decision<ObjectEvent, ObjectReply> guard(
            Decision<ObjectEvent, ObjectReply> decision, ObjectCommand command, long timeMs) {
        if (decision.events().isEmpty()) {
            return decision; // Already rejected, or a retry of a commit that arrived in time.
        }
        for (StreamManifest stream : newStreams(command)) {
            if (stream.leaseEndMs() > 0 && timeMs > stream.leaseEndMs()) {
                return Decision.reply(
                        new ObjectRejected(
                                Rejection.LEASE_EXPIRED,
                                "the lease of stream %s expired at %d; log time is %d"
                                        .formatted(stream.stream(), stream.leaseEndMs(), timeMs),
                                timeMs));
            }
        }
        return decision;
    }

    /**
     * Returns the decision, or a rejection if it would restore a version from trimmed history,
     * whose shards may already be deleted. A trim thus ends the lease of a restore early.
     *
     * @param trimmedBeforeMs the cutoff of the partition's latest history trim in Unix ms, or 0 if
     *     there was none
     */
    public static Decision<ObjectEvent, ObjectReply> guardRestore(
            Decision<ObjectEvent, ObjectReply> decision,
            ObjectCommand command,
            long trimmedBeforeMs) {
        if (!decision.events().isEmpty()
                && command instanceof CommitObject commit
                && commit.restoredFromMs() > 0
                && commit.restoredFromMs() < trimmedBeforeMs) {
            return Decision.reply(
                    new ObjectRejected(
                            Rejection.LEASE_EXPIRED,
                            "history before %d was trimmed".formatted(trimmedBeforeMs)));
        }
        return decision;
    }

    /**
     * Returns the streams that the command adds. The parts of an upload were checked when they were
     * committed.
     */
    private static List<StreamManifest> newStreams(ObjectCommand command) {
        if (command instanceof CommitObject commit) {
            return streams(commit.version().body());
        }
        return command instanceof CommitPart part ? List.of(part.part().stream()) : List.of();
    }

    static List<StreamManifest> streams(ObjectBody body) {
        return body instanceof Streamed streamed ? streamed.streams() : List.of();
    }
}
