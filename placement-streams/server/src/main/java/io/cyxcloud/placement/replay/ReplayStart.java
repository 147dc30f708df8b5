package io.cyxcloud.placement.replay;

import io.cyxcloud.placement.store.CheckpointSource;

/**
 * The state from which a replay starts.
 *
 * @param checkpoints used for the partitions whose inputs are truncated
 * @param preferCheckpoint whether to use a checkpoint also if the whole log is available
 */
public record ReplayStart(CheckpointSource checkpoints, boolean preferCheckpoint) {}
