package io.cyxcloud.placement.replay;

import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.api.query.PartitionDigest;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.runtime.FoldProcessor;
import io.cyxcloud.placement.runtime.OpenPartition;
import io.cyxcloud.placement.runtime.PartitionDigester;
import io.cyxcloud.placement.runtime.SinkKey;
import io.cyxcloud.placement.store.StandaloneRocksStore;
import io.cyxcloud.placement.topology.PlacementTopology;
import io.cyxcloud.placement.topology.ServedPartitions;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.streams.processor.api.Record;

/**
 * Replays one partition outside Kafka Streams into the caller's store, using the same processor as
 * the live partition. Not thread-safe.
 */
public final class ReplayedPartition implements AutoCloseable {
    private static final long DIGEST_MAX_HOURS = 24;

    /** Due work counts as finished after this many consecutive punctuations without a write. */
    private static final int IDLE_ROUNDS = 3;

    private final FoldProcessor processor;
    private final StandaloneRocksStore store;
    private final ReplayContext<SinkKey, byte[]> context;
    private final PartitionDigester digests;
    private final OpenPartition<?> open;

    /**
     * Resumes at the position stored in {@code rows}.
     *
     * @param limits the configuration of the live instances
     */
    public ReplayedPartition(
            MetadataTable table, int partition, StandaloneRocksStore rows, FoldLimits limits) {
        ServedPartitions served = new ServedPartitions();
        this.store = rows;
        this.context = new ReplayContext<>(partition, store);
        AggregateKind kind = AggregateKind.of(table);
        this.processor =
                FoldProcessor.replay(
                        kind, task -> PlacementTopology.open(kind, task, served, limits));
        processor.init(context);
        this.digests = served.digests(table, partition);
        this.open = served.open(table, partition);
    }

    /** Returns the reply to a command that was folded recently. */
    public Optional<?> reply(long offset, CommandId command) {
        return open.outcome(offset, command);
    }

    /** Folds a record. The records of each topic must be passed in offset order. */
    public void fold(ConsumerRecord<byte[], byte[]> record) {
        context.setRecord(record);
        long timestampMs = Math.max(0, record.timestamp());
        processor.process(
                new Record<>(record.key(), record.value(), timestampMs, record.headers()));
    }

    /** Completes all due background work and returns the digest of the store. */
    public PartitionDigest digest() throws InterruptedException {
        runDueWork();
        try {
            return digests.take(System.nanoTime() + TimeUnit.HOURS.toNanos(DIGEST_MAX_HOURS));
        } catch (TimeoutException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        processor.close();
    }

    private void runDueWork() {
        int idleRounds = 0;
        while (idleRounds < IDLE_ROUNDS) {
            long before = store.writeCount();
            context.punctuate();
            idleRounds = store.writeCount() == before ? idleRounds + 1 : 0;
        }
    }
}
