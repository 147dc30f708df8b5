package io.cyxcloud.placement.object;

import static io.cyxcloud.placement.object.core.ObjectDecider.rejected;

import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.RestoreFromSnapshot;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.ObjectCommitted;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.events.value.VersionName.NullVersion;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.query.StoredVersion;
import io.cyxcloud.placement.api.row.AnnotationRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.object.core.ObjectState;
import io.cyxcloud.placement.object.core.RestoredVersions;
import io.cyxcloud.placement.object.core.SharedObjects;
import io.cyxcloud.placement.restore.RestoreStep;
import io.cyxcloud.placement.runtime.core.Decision;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Completes the commands that restore a key, from a time or a snapshot, with what only the
 * partition has. Confined to the task's thread.
 */
record Restores(VersionTables versions, CloneTables clones) {

    /** Returns the commit that a restore stands for, or else the command itself. */
    ObjectCommand resolve(ObjectCommand command, long nowMs) {
        if (command instanceof CommitObject commit && commit.restoredFromMs() > 0) {
            return commit.withVersion(restored(commit, commit.version()));
        }
        if (!(command instanceof RestoreFromSnapshot restore)) {
            return command;
        }
        CloneTables.Located object = inSnapshot(restore);
        if (object == null) {
            return restore;
        }
        ObjectVersion past = object.row().version();
        var identity = new ObjectIdentity(new VersionId(restore.commandId().value()), nowMs);
        // complete() adds the snapshot's annotations to the decision.
        return CommitObject.withoutAnnotations(
                        restore.commandId(),
                        restore.bucket(),
                        restore.key(),
                        restored(
                                restore,
                                past.withIdentity(identity).withBody(past.body().withLease(0))),
                        restore.etag() == null
                                ? new WriteCondition.IfAbsent()
                                : new WriteCondition.IfEtag(restore.etag()))
                .withOrigin(restore.origin());
    }

    private ObjectVersion restored(ObjectCommand.ForKey command, ObjectVersion past) {
        return RestoredVersions.of(past, versions.current(command.bucket(), command.key()));
    }

    /**
     * Returns the decision, with the past annotations if it commits a restored version. Rejects a
     * restore that would replace a noncurrent version, because versioning has been suspended.
     */
    Decision<ObjectEvent, ObjectReply> complete(
            ObjectCommand sent, ObjectState state, Decision<ObjectEvent, ObjectReply> decision) {
        if (decision.events().isEmpty() || !isRestore(sent)) {
            return decision;
        }
        if (decision.events().stream().anyMatch(Restores::writesNullVersion)
                && state.find(new NullVersion()) instanceof ObjectRow replaced
                && !replaced.equals(state.row())) {
            return rejected(Rejection.INVALID_BUCKET_STATE, RestoreStep.REPLACES_NULL_VERSION);
        }
        if (!(decision.events().getFirst() instanceof ObjectCommitted committed)) {
            return decision;
        }
        return sent instanceof RestoreFromSnapshot restore
                ? SharedObjects.annotated(
                        decision.reply(),
                        committed,
                        clones.annotations(
                                Objects.requireNonNull(inSnapshot(restore)), restore.key()))
                : fromHistory(decision, committed, ((CommitObject) sent).annotations());
    }

    private static boolean isRestore(ObjectCommand command) {
        return switch (command) {
            case RestoreFromSnapshot _ -> true;
            case CommitObject commit -> commit.restoredFromMs() > 0;
            case ObjectCommand.DeleteObject delete -> delete.isRestore();
            default -> false;
        };
    }

    private static boolean writesNullVersion(ObjectEvent event) {
        return (event instanceof ObjectCommitted committed && committed.nullVersion())
                || (event instanceof ObjectEvent.DeleteMarkerCreated marker
                        && marker.nullVersion());
    }

    /** A text may have been relocated or rewrapped since the sender listed it. */
    private Decision<ObjectEvent, ObjectReply> fromHistory(
            Decision<ObjectEvent, ObjectReply> decision,
            ObjectCommitted committed,
            List<Annotation> listed) {
        List<AnnotationRow> originals = new ArrayList<>();
        for (Annotation one : listed) {
            StoredVersion text =
                    versions.findStored(
                            committed.bucket(),
                            committed.key(),
                            new ExactVersion(Annotation.SEQUENCE, one.id()));
            if (text == null) {
                return rejected(Rejection.LEASE_EXPIRED, "an annotation has left the history");
            }
            originals.add(
                    new AnnotationRow(committed.version().id(), one, null)
                            .withText(text.row().version()));
        }
        Decision<ObjectEvent, ObjectReply> annotated =
                SharedObjects.annotated(decision.reply(), committed, originals);
        // This event gives an undeleted version its former name.
        Stream<ObjectEvent> named =
                decision.events().stream()
                        .filter(ObjectEvent.ReplicationRecorded.class::isInstance);
        return annotated.events().isEmpty()
                ? annotated
                : new Decision<>(
                        Stream.concat(annotated.events().stream(), named).toList(),
                        annotated.reply());
    }

    private CloneTables.@Nullable Located inSnapshot(RestoreFromSnapshot restore) {
        return clones.of(restore.bucket()).find(restore.snapshot()) == null
                ? null
                : clones.inherited(restore.snapshot(), restore.key());
    }
}
