package io.cyxcloud.server.metrics;

import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.shardstore.engine.ShardEngine;
import io.cyxcloud.shardstore.engine.api.EngineHealth;
import io.cyxcloud.shardstore.node.OperationListener;
import io.cyxcloud.shardstore.node.ShardOperation;
import io.cyxcloud.shardstore.node.StorageNode;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.server.ServerStats;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Records a storage node's shard operations and disk usage. */
public final class NodeMeters implements OperationListener {
    private record OperationLabels(ShardOperation operation, @Nullable ShardFailure failure) {}

    private final Tags node;
    private final MeterFamily<OperationLabels, Timer> operations;
    private final Counter written;
    private final Counter read;

    public NodeMeters(MeterGroup group, NodeId node) {
        this.node = Tags.of("node", node.value());
        this.operations =
                new MeterFamily<>(ended ->
                        group.timer(
                                "cyxcloud.node.operations",
                                "Shard operation latency, excluding network time",
                                this.node.and(
                                        "operation",
                                        MeterGroup.labelValue(ended.operation),
                                        "outcome",
                                        ended.failure == null
                                                ? "done"
                                                : MeterGroup.labelValue(ended.failure))));
        this.written = group.byteCounter("cyxcloud.node.written", "Shard bytes written", this.node);
        this.read = group.byteCounter("cyxcloud.node.read", "Shard bytes read", this.node);
    }

    /** Registers the disk and network meters of a running node. Close the group before the node. */
    public void watch(MeterGroup group, StorageNode running) {
        gauge(
                group,
                "capacity.bytes",
                "Storage capacity of the node",
                () -> running.disks().capacityBytes());
        gauge(
                group,
                "used.bytes",
                "Size of the node's segment files, including garbage",
                () -> running.disks().usedBytes());
        gauge(group, "in.flight", "Shard requests in flight", running::requestsInFlight);
        gauge(
                group,
                "disk.state",
                "Disk health: 0 = all disks healthy, 1 = a disk is degraded, 2 = no disk is"
                    + " writable",
                () ->
                        switch (running.disks().health()) {
                            case EngineHealth.Healthy() -> 0;
                            case EngineHealth.Degraded _ -> 1;
                            case EngineHealth.Failed _ -> 2;
                        });
        group.functionCounter(
                "cyxcloud.node.corrupt.shards",
                "Corrupt shards found by scrubbing",
                node,
                _ -> running.disks().engines().stream().mapToLong(ShardEngine::corruptCount).sum());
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

    private void gauge(MeterGroup group, String name, String about, Supplier<Number> value) {
        group.gauge("cyxcloud.node." + name, about, node, value);
    }

    private void rejections(
            MeterGroup group,
            StorageNode running,
            String reason,
            ToLongFunction<ServerStats> count) {
        group.functionCounter(
                "cyxcloud.node.refused",
                "Requests and connections rejected before any disk access, by reason",
                node.and("reason", reason),
                _ -> count.applyAsLong(running.stats()));
    }
}
