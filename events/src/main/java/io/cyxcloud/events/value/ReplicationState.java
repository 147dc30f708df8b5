package io.cyxcloud.events.value;

import org.jspecify.annotations.Nullable;

/**
 * What is known about the replication of a version.
 *
 * @param status the progress
 * @param revision counts the changes of its tags, locks, ACL, key and annotations, also without
 *     replication; with replication, also the times that it became current again
 * @param target the registration of the target that has it; empty if none does
 * @param remoteVersion its version id at that target
 * @param replicaOf for a replica or an undeleted version, the version id of its original, which is
 *     also its own
 * @param exception why the target cannot have it as it is here; empty if there is no such reason
 * @param current whether it is current at the target
 */
public record ReplicationState(
        ReplicationStatus status,
        long revision,
        String target,
        String remoteVersion,
        @Nullable VersionName replicaOf,
        String exception,
        CurrentAtTarget current) {
    /** The state of a version that was written while its bucket had no replication. */
    public static final ReplicationState NONE = of(ReplicationStatus.EXCLUDED, null);

    /** Returns the state of a version that has not been changed or sent. */
    public static ReplicationState of(ReplicationStatus status, @Nullable VersionName replicaOf) {
        return new ReplicationState(status, 0, "", "", replicaOf, "", CurrentAtTarget.ASSUMED);
    }

    public static ReplicationState orNone(@Nullable ReplicationState state) {
        return state == null ? NONE : state;
    }

    /** Another status ends the exception. */
    public ReplicationState with(ReplicationStatus newStatus, long newRevision) {
        String kept = newStatus == status ? exception : "";
        return new ReplicationState(
                newStatus, newRevision, target, remoteVersion, replicaOf, kept, current);
    }

    public ReplicationState withCopy(String newTarget, String id) {
        return new ReplicationState(status, revision, newTarget, id, replicaOf, exception, current);
    }

    public ReplicationState withException(String reason) {
        return new ReplicationState(
                status, revision, target, remoteVersion, replicaOf, reason, current);
    }

    public ReplicationState withCurrent(CurrentAtTarget value) {
        return new ReplicationState(
                status, revision, target, remoteVersion, replicaOf, exception, value);
    }

    /** Returns whether the version awaits replication. */
    public boolean isQueued() {
        return status == ReplicationStatus.PENDING
                || isFailing()
                || current == CurrentAtTarget.UNCHECKED;
    }

    /** Returns whether the last attempt failed, and another will follow. */
    public boolean isFailing() {
        return status == ReplicationStatus.FAILED && exception.isEmpty();
    }

    /** Returns why the version is an exception to the recovery point, or an empty text. */
    public String difference() {
        return exception.isEmpty() && current == CurrentAtTarget.DIFFERENT
                ? "the key has another current version or delete marker at the target"
                : exception;
    }

    /** Returns whether the version was deleted by its id, and has been brought back. */
    public boolean wasUndeleted() {
        return replicaOf != null && status != ReplicationStatus.REPLICA;
    }
}
