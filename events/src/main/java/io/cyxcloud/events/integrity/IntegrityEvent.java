package io.cyxcloud.events.integrity;

import java.util.List;

/**
 * Events of {@code cyx.log-integrity}. A <em>generation</em> is one derivation of all metadata from
 * the source topics: a new cluster has generation 0, and each reconciliation starts a higher one.
 * Times are Unix ms.
 */
public sealed interface IntegrityEvent {
    long generation();

    /**
     * Derived records or state of this generation do not match the log.
     *
     * @param finding the evidence, in one line
     */
    record LogDiverged(long generation, String finding, long atMs) implements IntegrityEvent {}

    /** Metadata instances must stop folding: derived topics and changelogs will be deleted. */
    record ReconcileStarted(long generation, long atMs) implements IntegrityEvent {}

    /**
     * Derived topics are empty: metadata instances discard their stores and fold the log again.
     *
     * @param atMs names this recovery in its fences; see {@code RecoveryHeader}
     * @param commandEnds the end offsets of the object commands; empty if the cluster never grew
     */
    record ReconcileFinished(long generation, long atMs, List<Long> commandEnds)
            implements IntegrityEvent {
        public ReconcileFinished {
            commandEnds = List.copyOf(commandEnds);
        }
    }

    /**
     * The log continues after a possible loss, and its earlier writers are fenced.
     *
     * @param atMs names this recovery in its fences; see {@code RecoveryHeader}
     */
    record LogResumed(long generation, long atMs) implements IntegrityEvent {}
}
