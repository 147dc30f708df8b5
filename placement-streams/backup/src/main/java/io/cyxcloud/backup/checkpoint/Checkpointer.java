package io.cyxcloud.backup.checkpoint;

import java.io.IOException;
import java.util.List;

/**
 * The operations of the checkpoint leader. Blocking, and confined to the leader's thread. A method
 * that fails has lost nothing and can be called again.
 */
public interface Checkpointer {
    /** Moves the recovery point to the present. */
    void step() throws IOException, InterruptedException;

    /**
     * Writes two checkpoints, truncates all topics behind them regardless of {@code log.retention},
     * and deletes all earlier checkpoints and steps.
     *
     * @return the names of the deleted files
     */
    List<String> purge() throws IOException, InterruptedException;

    /**
     * Returns a time, in Unix ms on the leader's clock, such that the data of every object whose
     * removal was committed earlier is in no readable record, step or checkpoint. The brokers may
     * still have to delete segment files. 0 if no such time is known.
     */
    long purgedBeforeMs();

    /** Sets the segment age and size of the truncated topics to their normal values. */
    void applyTopicSettings() throws InterruptedException;
}
