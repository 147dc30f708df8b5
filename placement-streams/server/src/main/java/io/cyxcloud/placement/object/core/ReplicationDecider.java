package io.cyxcloud.placement.object.core;

import static io.cyxcloud.placement.object.core.ObjectDecider.rejected;

import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.CompleteUpload;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.object.ObjectCommand.RecordReplication;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.DeleteMarkerCreated;
import io.cyxcloud.events.object.ObjectEvent.ObjectCommitted;
import io.cyxcloud.events.object.ObjectEvent.ReplicationRecorded;
import io.cyxcloud.events.object.ReplicaOrigin;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.value.CurrentAtTarget;
import io.cyxcloud.events.value.ReplicationState;
import io.cyxcloud.events.value.ReplicationStatus;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.events.value.VersionName.NullVersion;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectWritten;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.VersionRow;
import io.cyxcloud.placement.runtime.core.Decision;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides both sides of replication: the progress of an original, and the position of a replica.
 */
public final class ReplicationDecider {
    private ReplicationDecider() {}

    static Decision<ObjectEvent, ObjectReply> record(ObjectState state, RecordReplication command) {
        VersionRow row = state.find(command.version());
        if (row == null) {
            return rejected(Rejection.NO_SUCH_VERSION, command.version().text());
        }
        ReplicationState known = ReplicationState.orNone(row.replication());
        ReplicationState next = merged(known, command.state());
        if (!row.equals(state.newest())) {
            next = next.withCurrent(CurrentAtTarget.ASSUMED);
        }
        return next.equals(known)
                ? Decision.reply(new ObjectAccepted())
                : Decision.of(
                        new ObjectAccepted(), recorded(command, row.sequence(), row.id(), next));
    }

    /** A version that has changed since the worker read it stays queued. A replica stays one. */
    private static ReplicationState merged(ReplicationState known, ReplicationState reported) {
        boolean isStale = known.revision() != reported.revision();
        if (known.status() == ReplicationStatus.REPLICA) {
            return isStale
                    ? known
                    : known.withException(reported.exception()).withCurrent(reported.current());
        }
        return isStale
                ? reported.with(ReplicationStatus.PENDING, known.revision())
                        .withCurrent(known.current())
                : reported;
    }

    /** Returns the condition of an import or a replica, or null for any other command. */
    public static WriteCondition.@Nullable Imported importOf(ObjectCommand command) {
        WriteCondition condition =
                switch (command) {
                    case CommitObject commit -> commit.condition();
                    case CompleteUpload complete -> complete.condition();
                    case DeleteObject delete -> delete.condition();
                    default -> null;
                };
        return condition instanceof WriteCondition.Imported imported ? imported : null;
    }

    /** Returns the original of the replica that a command writes, or null. */
    public static @Nullable ReplicaOrigin originOf(ObjectCommand command) {
        WriteCondition.Imported imported = importOf(command);
        return imported == null ? null : imported.replica();
    }

    /** Rejects an import or a replica that may bring a purged version back. */
    static Decision<ObjectEvent, ObjectReply> guardPurged(
            ObjectState state, ForKey command, Decision<ObjectEvent, ObjectReply> decision) {
        ReplicaOrigin origin = originOf(command);
        // The commit of an undeleted object has already been checked, as that of any restore.
        boolean mayBePurged =
                importOf(command) != null
                        && (origin == null || !origin.undeleted())
                        && decision.events().stream()
                                .anyMatch(event ->
                                        event instanceof ObjectCommitted committed
                                                && WriteCondition.Imported.mayBePurged(
                                                        committed.version().modifiedMs(),
                                                        state.history().purgedMs()));
        return mayBePurged
                ? rejected(Rejection.INVALID_ARGUMENT, WriteCondition.Imported.PURGED)
                : decision;
    }

    /**
     * Moves the version that a decision creates to the position of its original, if it is a replica
     * or undeleted. It keeps its own id, which must be unique in this cluster.
     */
    static Decision<ObjectEvent, ObjectReply> placeReplica(
            ObjectState state, ForKey command, Decision<ObjectEvent, ObjectReply> decision) {
        ReplicaOrigin origin = originOf(command);
        if (origin == null || decision.events().isEmpty()) {
            return decision;
        }
        if (origin.undeleted()
                ? !state.rules().isVersioned()
                : state.rules().versioning() != BucketVersioning.ENABLED) {
            return rejected(
                    Rejection.INVALID_BUCKET_STATE,
                    "versioning must be enabled on the target of a replication");
        }
        long sequence = origin.sequence();
        if (sequence < 0
                || sequence > VersionSequences.REPLICA_MAX
                || (origin.name() instanceof ExactVersion exact
                        && !exact.isOfUpload()
                        && exact.sequence() != sequence)) {
            return rejected(Rejection.INVALID_ARGUMENT, "invalid position of a replica");
        }
        ObjectEvent created = decision.events().getFirst();
        VersionRow added = Objects.requireNonNull(ObjectFold.apply(state, created).newest());
        for (VersionRow other : state.versions()) {
            if (other.hasName(origin.name())
                    && etag(other).equals(etag(added))
                    && other.modifiedMs() == added.modifiedMs()) {
                return rejected(Rejection.PRECONDITION_FAILED, "the replica exists");
            }
            if (other.hasName(origin.name()) || other.sequence() == sequence) {
                return rejected(
                        Rejection.INVALID_ARGUMENT,
                        "version "
                                + other.name()
                                + " has the id or the position of the replica; delete it first");
            }
        }
        VersionName survivor = Objects.requireNonNull(importOf(command)).after();
        if (origin.undeleted()
                && state.row() != null
                && state.row().sequence() < sequence
                && (survivor == null || !state.row().hasName(survivor))) {
            return rejected(Rejection.INVALID_ARGUMENT, ReplicaOrigin.HIDES_LATER_WRITE);
        }
        List<ObjectEvent> events = new ArrayList<>(decision.events());
        events.set(0, movedTo(created, sequence, origin.name() instanceof NullVersion));
        events.add(
                recorded(
                        command,
                        sequence,
                        added.id(),
                        ReplicationState.of(statusOf(origin, state), origin.name())));
        return new Decision<>(
                events,
                decision.reply() instanceof ObjectWritten written && added instanceof ObjectRow row
                        ? ObjectWritten.of(row.version(), origin.name())
                                .withExpiry(written.expiry())
                        : new ObjectAccepted(origin.name(), true));
    }

    /** An undeleted version is replicated like any new one. */
    private static ReplicationStatus statusOf(ReplicaOrigin origin, ObjectState state) {
        if (!origin.undeleted()) {
            return ReplicationStatus.REPLICA;
        }
        return state.rules().replicated() ? ReplicationStatus.PENDING : ReplicationStatus.EXCLUDED;
    }

    private static ObjectEvent movedTo(ObjectEvent created, long sequence, boolean isNull) {
        return switch (created) {
            case ObjectCommitted e ->
                    new ObjectCommitted(
                            e.commandId(),
                            e.bucket(),
                            e.key(),
                            e.version(),
                            e.fromUpload(),
                            sequence,
                            isNull,
                            e.origin());
            case DeleteMarkerCreated e ->
                    new DeleteMarkerCreated(
                            e.commandId(),
                            e.bucket(),
                            e.key(),
                            e.version(),
                            sequence,
                            isNull,
                            e.atMs(),
                            e.origin());
            default -> throw new IllegalStateException("the replica is no new version");
        };
    }

    private static String etag(VersionRow row) {
        return row instanceof ObjectRow object ? object.version().etag() : "";
    }

    private static ObjectEvent recorded(
            ForKey command, long sequence, VersionId id, ReplicationState state) {
        return new ReplicationRecorded(
                command.bucket(),
                command.key(),
                new ExactVersion(sequence, id),
                state,
                command.origin());
    }
}
