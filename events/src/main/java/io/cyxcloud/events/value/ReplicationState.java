package io.cyxcloud.events.value;

import org.jspecify.annotations.Nullable;

/**
 * What is known about the replication of a version.
 *
 * @param status the progress
 * @param revision counts the changes of its tags, locks, ACL, key and annotations, also without
 *     replication
 * @param target the registration of the target that has it; empty if none does
 * @param remoteVersion its version id at that target
 * @param replicaOf for a replica, the version id of its original, which is also its own
 */
public record ReplicationState(
        ReplicationStatus status,
        long revision,
        String target,
        String remoteVersion,
        @Nullable VersionName replicaOf) {
    /** The state of a version that was written while its bucket had no replication. */
    public static final ReplicationState NONE =
            new ReplicationState(ReplicationStatus.EXCLUDED, 0, "", "", null);

    public static ReplicationState orNone(@Nullable ReplicationState state) {
        return state == null ? NONE : state;
    }

    public ReplicationState with(ReplicationStatus newStatus, long newRevision) {
        return new ReplicationState(newStatus, newRevision, target, remoteVersion, replicaOf);
    }

    /** Returns whether the version awaits replication. */
    public boolean isQueued() {
        return status == ReplicationStatus.PENDING || status == ReplicationStatus.FAILED;
    }
}
