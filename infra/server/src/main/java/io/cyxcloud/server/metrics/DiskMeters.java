package io.cyxcloud.server.metrics;

import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.runtime.metrics.MeterFamily;
import io.cyxcloud.runtime.metrics.MeterGroup;
import io.cyxcloud.runtime.metrics.Metric;
import io.cyxcloud.shardstore.engine.ShardEngine;
import io.cyxcloud.shardstore.engine.api.EngineHealth;
import io.cyxcloud.shardstore.node.OperationListener;
import io.cyxcloud.shardstore.node.ShardOperation;
import io.cyxcloud.shardstore.node.StorageNode;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.server.ServerStats;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Timer;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Records a storage node's shard operations and disk usage. */
public final class DiskMeters implements OperationListener {
    private record OperationLabels(ShardOperation operation, @Nullable ShardFailure failure) {}

    private final String disk;
    private final MeterFamily<OperationLabels, Timer> operations;
    private final Counter written;
    private final Counter read;

    public DiskMeters(MeterGroup group, DiskId disk) {
        this.disk = disk.value();
        this.operations =
                new MeterFamily<>(labels ->
                        group.timer(
                                Metric.DISK_OPERATIONS,
                                this.disk,
                                labels.operation,
                                labels.failure == null ? "done" : labels.failure));
        this.written = group.counter(Metric.DISK_WRITTEN_BYTES, this.disk);
        this.read = group.counter(Metric.DISK_READ_BYTES, this.disk);
    }

    /** Registers the disk and network meters of a running node. Close the group before the disk. */
    public void watch(MeterGroup group, StorageNode running) {
        group.gauge(Metric.DISK_CAPACITY_BYTES, () -> running.disks().capacityBytes(), disk);
        group.gauge(Metric.DISK_USED_BYTES, () -> running.disks().usedBytes(), disk);
        group.gauge(Metric.DISK_IN_FLIGHT, running::requestsInFlight, disk);
        group.gauge(
                Metric.DISK_STATE,
                () ->
                        switch (running.disks().health()) {
                            case EngineHealth.Healthy() -> 0;
                            case EngineHealth.Degraded _ -> 1;
                            case EngineHealth.Failed _ -> 2;
                        },
                disk);
        group.functionCounter(
                Metric.DISK_CORRUPT_SHARDS,
                () -> running.disks().engines().stream().mapToLong(ShardEngine::corruptCount).sum(),
                disk);
        rejections(group, running, "busy", ServerStats::requestsBusy);
        rejections(group, running, "role", ServerStats::requestsRejected);
        rejections(group, running, "stalled", ServerStats::requestsStalled);
        rejections(
                group,
                running,
                "handshake",
                stats -> stats.peersRejected().values().stream().mapToLong(Long::longValue).sum());
    }

    @Override
    public void onCompleted(
            ShardOperation operation,
            @Nullable ShardFailure failure,
            long shardBytes,
            long durationNs) {
        operations
                .of(new OperationLabels(operation, failure))
                .record(durationNs, TimeUnit.NANOSECONDS);
        switch (operation) {
            case PUT -> written.increment((double) shardBytes);
            case GET, VERIFY -> read.increment((double) shardBytes);
            case STAT, DELETE, LIST -> {}
        }
    }

    private void rejections(
            MeterGroup group,
            StorageNode running,
            String reason,
            ToLongFunction<ServerStats> count) {
        group.functionCounter(
                Metric.DISK_REJECTED, () -> count.applyAsLong(running.stats()), disk, reason);
    }
}
