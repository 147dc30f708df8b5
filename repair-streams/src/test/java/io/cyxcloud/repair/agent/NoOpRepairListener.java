package io.cyxcloud.repair.agent;

import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;

/** A listener that ignores all calls. */
record NoOpRepairListener() implements RepairListener {
    @Override
    public void onStarted(RepairScheduled command) {}

    @Override
    public void onFinished(long durationNs) {}

    @Override
    public void onShardResult(Task task, Result result, long sizeBytes) {}
}
