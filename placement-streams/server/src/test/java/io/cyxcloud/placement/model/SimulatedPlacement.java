package io.cyxcloud.placement.model;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.IdleTick;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.CommandLog;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.bucket.BucketTables;
import io.cyxcloud.placement.bucket.BucketView;
import io.cyxcloud.placement.bucket.core.BucketDecider;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.object.CommandTimestamp;
import io.cyxcloud.placement.object.HistoryTables;
import io.cyxcloud.placement.object.ObjectScan;
import io.cyxcloud.placement.object.ObjectTables;
import io.cyxcloud.placement.object.ObjectView;
import io.cyxcloud.placement.object.core.ObjectDecider;
import io.cyxcloud.placement.object.core.ObjectFold;
import io.cyxcloud.placement.object.core.ObjectState;
import io.cyxcloud.placement.object.core.StreamLease;
import io.cyxcloud.placement.query.EndOffsetSource;
import io.cyxcloud.placement.query.QueryService;
import io.cyxcloud.placement.runtime.OpenPartition;
import io.cyxcloud.placement.runtime.core.Decision;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.topology.ServedPartitions;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs the placement service without Kafka. Commands are applied on append, by the production
 * deciders, tables and views.
 */
public final class SimulatedPlacement implements CommandLog, EndOffsetSource {
    private final int partitions;
    private final long historyWindowMs;
    private final AtomicLong clockMs = new AtomicLong(1_000_000);
    private volatile boolean isStopped;
    private final ServedPartitions served = new ServedPartitions();
    private final Rows bucketRows = new Rows(new MapStore());
    private final BucketView buckets = served.openBuckets(0, bucketRows);
    private final List<ObjectView> objects = new ArrayList<>();
    private final List<Rows> objectRows = new ArrayList<>();
    private final List<Object> locks = new ArrayList<>();
    private final List<List<ObjectEvent>> events = new ArrayList<>();

    public SimulatedPlacement(int partitions) {
        this(partitions, GarbageLimits.DEFAULT.historyWindowMs());
    }

    /** Uses a custom history window. */
    public SimulatedPlacement(int partitions, long historyWindowMs) {
        this(partitions, historyWindowMs, ObjectScan.ROWS_AS_OF_MAX);
    }

    /** Also limits the rows that one point-in-time listing scans. */
    public SimulatedPlacement(int partitions, long historyWindowMs, int rowsAsOfMax) {
        this.partitions = partitions;
        this.historyWindowMs = historyWindowMs;
        for (int i = 0; i < partitions; i++) {
            objectRows.add(new Rows(new MapStore()));
            objects.add(
                    served.openObjects(
                            i, objectRows.get(i), partitions, historyWindowMs, rowsAsOfMax));
            locks.add(new Object());
            events.add(new ArrayList<>());
        }
    }

    /** Returns the log time, which each command advances by one millisecond. */
    public long nowMs() {
        return clockMs.get();
    }

    /** Freezes log time at the given Unix ms and decides object commands at that time. */
    public void stopTimeAt(long nowMs) {
        clockMs.set(nowMs);
        isStopped = true;
    }

    public QueryService queries() {
        return queries(this);
    }

    /** Returns a query service that takes end offsets from the given source. */
    public QueryService queries(EndOffsetSource ends) {
        return new QueryService(
                served,
                ends,
                _ -> List.of(),
                partition ->
                        CompletableFuture.completedFuture(
                                apply(partition, new IdleTick(new CommandId(UUID.randomUUID())))));
    }

    /** Returns the events decided in a partition so far. */
    public List<ObjectEvent> events(int partition) {
        synchronized (locks.get(partition)) {
            return List.copyOf(events.get(partition));
        }
    }

    public ServedPartitions served() {
        return served;
    }

    @Override
    public <T> CompletableFuture<LogPosition> append(
            Topic<T> topic, int partition, byte[] key, T value) {
        long offset =
                switch (value) {
                    case BucketCommand command -> apply(command);
                    case ObjectCommand command -> apply(partition, command);
                    default -> throw new IllegalArgumentException(topic.name());
                };
        return CompletableFuture.completedFuture(new LogPosition(partition, offset));
    }

    @Override
    public int partitionCount(Topic<?> topic) {
        return topic.equals(Topics.BUCKET_COMMANDS) ? 1 : partitions;
    }

    @Override
    public CompletableFuture<Long> endOffset(Topic<?> topic, int partition) {
        OpenPartition<?> open =
                topic.equals(Topics.BUCKET_COMMANDS)
                        ? buckets.open()
                        : objects.get(partition).open();
        return CompletableFuture.completedFuture(open.applied() + 1);
    }

    @Override
    public void close() {}

    private synchronized long apply(BucketCommand command) {
        BucketTables tables = new BucketTables(bucketRows);
        var decision =
                BucketDecider.decide(
                        tables.bucket(command.name()), tables.ownedCount(command), command);
        decision.events().forEach(tables::store);
        return publish(buckets.open(), bucketRows, decision.reply());
    }

    private long apply(int partition, ObjectCommand command) {
        synchronized (locks.get(partition)) {
            ObjectTables tables = new ObjectTables(objectRows.get(partition));
            long nowMs = isStopped ? clockMs.get() : clockMs.incrementAndGet();
            ObjectState before = tables.load(command);
            Decision<ObjectEvent, ObjectReply> decision =
                    StreamLease.guard(
                            ObjectDecider.decide(
                                    before, command, isStopped ? nowMs : Long.MAX_VALUE),
                            command,
                            nowMs,
                            _ -> false);
            events.get(partition).addAll(decision.events());
            ObjectState after = ObjectFold.apply(before, decision.events());
            OpenPartition<ObjectReply> open = objects.get(partition).open();
            Rows rows = objectRows.get(partition);
            CommandTimestamp at = new CommandTimestamp(nowMs, open.applied() + 1);
            open.write(() -> {
                tables.store(command, before, after, at);
                rows.putTimeMs(at.timeMs());
                rows.putPosition(0, at.offset(), 0);
                tables.versions()
                        .history()
                        .expire(
                                at.timeMs() - historyWindowMs,
                                HistoryTables.EXPIRED_PER_COMMAND_MAX);
            });
            open.publish(at.offset(), decision.reply());
            return at.offset();
        }
    }

    private static <R> long publish(OpenPartition<R> open, Rows rows, R reply) {
        long offset = open.applied() + 1;
        rows.putPosition(0, offset, 0);
        open.publish(offset, reply);
        return offset;
    }
}
