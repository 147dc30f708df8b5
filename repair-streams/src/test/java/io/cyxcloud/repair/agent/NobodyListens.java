package io.cyxcloud.repair.agent;

import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;

/**
 * A listener that ignores all calls.
 */
record NobodyListens() implements RepairListener {
    @Override
    public void began(RepairScheduled command) {}

    @Override
    public void ended(long durationNs) {}

    @Override
    public void shard(Task task, Result result, long sizeBytes) {}
}
