package io.cyxcloud.backup.checkpoint;

import java.io.IOException;

/**
 * Work that one metadata instance does for the whole cluster, on the checkpoint leader's thread. A
 * leader that was paused can overlap with its successor, so the work must be idempotent.
 */
@FunctionalInterface
public interface LeaderTask {
    /** Called about once a second while this instance leads, and after a backoff if it failed. */
    void run(CheckpointLeader leader) throws IOException, InterruptedException;

    /** Called when this instance stops leading. Discards state and closes clients. */
    default void reset() {}
}
