package io.cyxcloud.repair.agent;

import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;

/** Observes a repair agent. Implementations must be thread-safe and must not block or throw. */
public interface RepairListener {
    /** The reason for writing a shard to a disk. */
    enum Task {
        /** No copy of the shard is available. */
        REPAIR,
        /** The shard is available, but its disk is draining or fuller than others. */
        MOVE,
    }

    /** The result for one shard. */
    enum Result {
        /** The shard was rebuilt or copied. */
        DONE,
        /** The target disk already had an intact copy. */
        INTACT,
        /** The attempt failed and will be retried. */
        FAILED,
    }

    /** Called on the executing thread when a command starts. */
    void onStarted(RepairScheduled command);

    /** Called on the same thread when the command ends, successfully or not. */
    void onFinished(long durationNs);

    /**
     * Called with the result for one shard.
     *
     * @param sizeBytes bytes written to the target disk
     */
    void onShardResult(Task task, Result result, long sizeBytes);
}
