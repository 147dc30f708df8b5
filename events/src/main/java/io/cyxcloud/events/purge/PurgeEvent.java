package io.cyxcloud.events.purge;

/**
 * Events of {@code cyx.purges}. They coordinate purge passes; the pending purges themselves are
 * rows of the object partitions.
 */
public sealed interface PurgeEvent {
    /** An operator wants a purge to begin now. */
    record PurgeRequested(String requestedBy) implements PurgeEvent {}

    /**
     * The running purge is waiting.
     *
     * @param waitingFor human-readable cause
     */
    record PurgeWaiting(String waitingFor) implements PurgeEvent {}

    /** Every metadata instance must remove deleted rows from its files. */
    record StorePurgeRequested() implements PurgeEvent {}

    /**
     * A metadata instance has state on a disk.
     *
     * @param directoryId identifies its data directory
     * @param purgedOffset it has carried out the store purge requests up to this offset; -1 for
     *     none
     * @param deadlineMs its {@code history.purgeDeadline}
     * @param obstacle why it cannot carry out the open request; empty if it can
     */
    record InstanceReported(
            String name, String directoryId, long purgedOffset, long deadlineMs, String obstacle)
            implements PurgeEvent {
        /** Returns whether this is about an instance with this name or this directory. */
        public boolean isSameAs(String otherName, String otherDirectoryId) {
            return name.equals(otherName) || directoryId.equals(otherDirectoryId);
        }
    }

    /** An operator states that the disk of a metadata instance no longer exists. */
    record InstanceForgotten(String name) implements PurgeEvent {}

    /**
     * A purge is complete.
     *
     * @param requestOffset it began after the requests up to this offset; -1 for none
     */
    record PurgeFinished(long requestOffset, long purgeCount) implements PurgeEvent {}

    /** An operator lets the running pass delete the shards that are kept for a salvage. */
    record LostWritesForgotten() implements PurgeEvent {}

    /** The disks no longer hold writes that the recovery of a log has lost. */
    record DisksSearched(String log) implements PurgeEvent {}
}
