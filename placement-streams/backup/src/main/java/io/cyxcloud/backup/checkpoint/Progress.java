package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.placement.checkpoint.core.CheckpointStage;
import java.io.IOException;

/** Observes a checkpoint on the leader's thread. Either method may throw to abandon it. */
interface Progress {
    /** Called before a stage begins. */
    default void enter(CheckpointStage stage) throws IOException, InterruptedException {}

    /** Called between the files of a long stage, so that steps continue meanwhile. */
    void proceed() throws IOException, InterruptedException;
}
