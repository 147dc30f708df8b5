package io.cyxcloud.repair.streams;

import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.OnDemandPunctuator;
import io.cyxcloud.events.repair.RepairCommand;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.repair.RepairEvent;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.repair.core.RepairCluster;
import io.cyxcloud.repair.core.RepairDecider;
import io.cyxcloud.repair.core.RepairDecision;
import io.cyxcloud.repair.core.RepairDecision.Idle;
import io.cyxcloud.repair.core.RepairDecision.IdleReason;
import io.cyxcloud.repair.core.RepairDecision.Send;
import io.cyxcloud.repair.core.RepairDecision.Wait;
import io.cyxcloud.repair.core.RepairFold;
import io.cyxcloud.repair.core.RepairLimits;
import io.cyxcloud.repair.core.RepairLoad;
import io.cyxcloud.repair.core.TaskRepairLoad;
import io.cyxcloud.repair.core.Urgency;
import io.cyxcloud.repair.row.RepairRow;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.processor.api.RecordMetadata;
import org.apache.kafka.streams.state.KeyValueStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Folds the chunk events and repair outcomes of one partition. On each tick, and whenever a repair
 * ends, it decides on the due chunks, most urgent first. The repair load is shared with the
 * process's other tasks.
 */
final class RepairProcessor implements Processor<byte[], byte[], byte[], byte[]> {
    private static final Logger LOG = LoggerFactory.getLogger(RepairProcessor.class);
    private static final AvroCodec<RepairCommand> COMMAND = AvroCodec.strict(RepairCommand.class);
    private static final Duration TICK = Duration.ofMillis(250);

    private static final long COMMIT_DELAY_MS = 100;

    private final RepairLimits limits;
    private final RepairDecider decider;
    private final RepairLoad load;
    private final Supplier<ClusterMap> map;
    private final TaskRepairLoad taskLoad;
    private final RecordDecoder<ChunkEvent> chunkEvents;
    private final RecordDecoder<RepairEvent> repairEvents;
    private RepairCluster cluster = RepairCluster.over(ClusterMap.EMPTY);
    private ProcessorContext<byte[], byte[]> context;
    private RepairTable table;
    private boolean budgetFreed;
    private int uncommittedCount;
    private long uncommittedSinceMs;

    /** The next row of the scan that makes waiting rows due; null if there is no scan. */
    private @Nullable ChunkId wakeFrom;

    /** Runs only while the table has rows. */
    private OnDemandPunctuator ticks;

    @SuppressWarnings("NullAway.Init") // init() runs before process()
    RepairProcessor(
            RepairLimits limits,
            RepairLoad load,
            Supplier<ClusterMap> map,
            IntSupplier partitionCount) {
        this.chunkEvents = RecordDecoder.strict(Topics.CHUNK_EVENTS, partitionCount);
        this.repairEvents = RecordDecoder.strict(Topics.REPAIR_EVENTS, partitionCount);
        this.limits = limits;
        this.decider = new RepairDecider(limits);
        this.load = load;
        this.taskLoad = new TaskRepairLoad(load);
        this.map = map;
    }

    @Override
    public void init(ProcessorContext<byte[], byte[]> taskContext) {
        KeyValueStore<Bytes, byte[]> store = taskContext.getStateStore(RepairTopology.REPAIR_STORE);
        context = taskContext;
        table = new RepairTable(store);
        cluster = RepairCluster.over(map.get());
        // the same instance is initialized again after an aborted transaction
        releaseReservations();
        if (ticks != null) {
            ticks.cancel();
        }
        ticks = new OnDemandPunctuator(taskContext, TICK, this::tick);
        wakeFrom = RepairTable.FIRST; // The map may have changed while no task ran.
        table.forEachInFlight(
                (chunk, row) -> resume(chunk, row, taskContext.currentSystemTimeMs()));
        if (table.hasRows()) {
            ticks.wake();
        }
    }

    @Override
    public void process(Record<byte[], byte[]> record) {
        RecordMetadata at = context.recordMetadata().orElseThrow();
        long nowMs = context.currentSystemTimeMs();
        if (at.topic().equals(Topics.CHUNK_EVENTS.name())) {
            read(chunkEvents, record, at)
                    .ifPresent(event -> fold(event, record.timestamp(), nowMs));
        } else {
            read(repairEvents, record, at).ifPresent(event -> fold(event, nowMs));
        }
        if (budgetFreed) {
            scheduleDue(nowMs, RepairDecider.DECISIONS_PER_COMPLETION_MAX);
            commitIfDue(nowMs);
        }
    }

    private void resume(ChunkId chunk, RepairRow stored, long nowMs) {
        RepairRow row = RepairFold.withoutFutureTimes(stored, limits, nowMs);
        table.replace(chunk, stored, row);
        RepairScheduled command = row.inFlight();
        if (command != null) {
            synchronized (load) {
                taskLoad.begin(command, row.layout(), row.missing().isEmpty(), cluster);
            }
        }
    }

    /** Skips a foreign record. Throws on a record from a newer version, which stops this task. */
    private static <T> Optional<T> read(
            RecordDecoder<T> decoder, Record<byte[], byte[]> record, RecordMetadata at) {
        return decoder.read(
                at.partition(), at.offset(), record.key(), record.value(), record.headers());
    }

    private void fold(ChunkEvent event, long timestampMs, long nowMs) {
        RepairRow before = table.find(event.chunk());
        updateRow(event.chunk(), before, RepairFold.apply(before, event, timestampMs, nowMs));
    }

    private void fold(RepairEvent event, long nowMs) {
        ChunkId chunk = event.shard().chunk();
        RepairRow before = table.find(chunk);
        if (before != null) {
            updateRow(chunk, before, RepairFold.apply(before, event, limits, nowMs));
        }
    }

    /** Releases the task's budget reservations, because its repairs migrate with it. */
    @Override
    public void close() {
        releaseReservations();
    }

    private void releaseReservations() {
        synchronized (load) {
            taskLoad.endAll();
        }
    }

    private void updateRow(ChunkId chunk, @Nullable RepairRow before, @Nullable RepairRow after) {
        table.replace(chunk, before, after);
        if (after != null) {
            ticks.wake();
        }
        if (after == null || after.inFlight() == null) {
            synchronized (load) {
                budgetFreed |= taskLoad.end(chunk);
            }
        }
    }

    /** Returns whether rows remain. */
    private boolean tick(long nowMs) {
        ClusterMap now = map.get();
        if (now.epoch() != cluster.epoch()) {
            RepairCluster next = RepairCluster.over(now);
            wakeFrom = next.unblocksRepairsOf(cluster) ? RepairTable.FIRST : wakeFrom;
            cluster = next;
        }
        if (wakeFrom != null) {
            wakeFrom =
                    table.forEach(
                            wakeFrom,
                            RepairDecider.DECISIONS_PER_TICK_MAX,
                            (chunk, row) -> wake(chunk, row, nowMs));
        }
        expireLeases(nowMs); // first, because expired commands may hold the whole budget
        scheduleDue(nowMs, RepairDecider.DECISIONS_PER_TICK_MAX);
        commitIfDue(nowMs);
        return table.hasRows();
    }

    /**
     * Decides on due chunks until the budget is exhausted, at most {@code decisionsMax} per
     * urgency.
     */
    private void scheduleDue(long nowMs, int decisionsMax) {
        budgetFreed = false;
        synchronized (load) {
            taskLoad.beginRound();
        }
        for (Urgency urgency : Urgency.values()) {
            int position = 0;
            for (ChunkId chunk : table.due(urgency, nowMs, decisionsMax)) {
                if (decideAndApply(chunk, position++, nowMs)) {
                    synchronized (load) {
                        taskLoad.setBlocked(urgency);
                    }
                    return; // less urgent chunks have no budget either
                }
            }
        }
    }

    /** Ends a wait for a target or for a failed disk. Leases and backoffs stay. */
    private void wake(ChunkId chunk, RepairRow stored, long nowMs) {
        if (stored.inFlight() == null) {
            RepairRow row = RepairFold.withoutFutureTimes(stored, limits, nowMs);
            boolean isWaiting = row.dueMs() > Math.max(nowMs, row.notBeforeMs());
            table.replace(chunk, stored, isWaiting ? row.withDue(nowMs) : row);
        }
    }

    private void expireLeases(long nowMs) {
        List<ChunkId> overdue;
        synchronized (load) {
            overdue = taskLoad.overdue(nowMs);
        }
        for (ChunkId chunk : overdue) {
            RepairRow row = table.find(chunk);
            if (row != null) {
                LOG.warn("lease of {} expired without an outcome", row.inFlight());
                updateRow(chunk, row, RepairFold.expireLease(row, limits, nowMs));
            }
        }
    }

    /**
     * Decides on a chunk and applies the decision. Returns true if the chunk must wait for budget.
     */
    private boolean decideAndApply(ChunkId chunk, int position, long nowMs) {
        RepairRow row = table.find(chunk);
        if (row == null) {
            return false;
        }
        RepairDecision decision;
        synchronized (load) {
            decision = decider.decide(chunk, row, cluster, taskLoad, nowMs);
            if (decision instanceof Send send) {
                taskLoad.begin(send.command(), row.layout(), row.missing().isEmpty(), cluster);
            }
        }
        switch (decision) {
            case Send(RepairScheduled command) -> {
                updateRow(chunk, row, row.withSent(command));
                send(command, nowMs);
            }
            case Wait(IdleReason reason, long untilMs) -> {
                if (reason == IdleReason.BUDGET) {
                    return true; // the chunk stays due and keeps its position in the queue
                }
                if (!RepairDecider.keepsPlace(reason, position)) {
                    updateRow(chunk, row, row.withDue(untilMs));
                }
            }
            case Idle _ -> updateRow(chunk, row, row.withDue(0));
        }
        return false;
    }

    private void send(RepairScheduled command, long nowMs) {
        byte[] key = RecordKeys.ofStream(command.shard().chunk().stream());
        context.forward(new Record<>(key, COMMAND.encode(command), nowMs));
        if (uncommittedCount++ == 0) {
            uncommittedSinceMs = nowMs;
        }
    }

    /**
     * Releases commands to the agents once they are half of the task's repairs, or have waited. A
     * commit takes longer than a small repair, so one for each would leave the agents idle.
     */
    private void commitIfDue(long nowMs) {
        int repairCount;
        synchronized (load) {
            repairCount = taskLoad.count();
        }
        if (uncommittedCount > 0
                && (2 * uncommittedCount >= repairCount
                        || Math.abs(nowMs - uncommittedSinceMs) >= COMMIT_DELAY_MS)) {
            uncommittedCount = 0;
            context.commit();
        }
    }
}
