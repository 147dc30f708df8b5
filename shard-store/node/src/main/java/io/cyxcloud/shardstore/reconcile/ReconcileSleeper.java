package io.cyxcloud.shardstore.reconcile;

import java.time.Duration;

/** Provides stoppable waits for a reconciliation round. */
@FunctionalInterface
interface ReconcileSleeper {
    /** Waits for the given time. Throws {@link StoppedException} if the node is stopping. */
    void await(Duration pause);

    /** Signals that the node is stopping. */
    final class StoppedException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }
}
