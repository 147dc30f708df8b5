package io.cyxcloud.placement.replay;

import io.cyxcloud.events.query.MetadataTable;
import io.cyxcloud.events.query.PartitionDigest;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.bucket.BucketProcessor;
import io.cyxcloud.placement.chunk.ChunkProcessor;
import io.cyxcloud.placement.identity.IdentityProcessor;
import io.cyxcloud.placement.object.ObjectProcessor;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.runtime.PartitionDigester;
import io.cyxcloud.placement.runtime.SinkKey;
import io.cyxcloud.placement.store.StandaloneRocksStore;
import io.cyxcloud.placement.topology.ServedPartitions;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.Record;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Replays one partition outside Kafka Streams into the caller's store, using the same processor as
 * the live partition. Not thread-safe.
 */
public final class ReplayedPartition implements AutoCloseable {
    private static final long DIGEST_MAX_HOURS = 24;

    /** Due work counts as finished after this many consecutive punctuations without a write. */
    private static final int IDLE_ROUNDS = 3;

    private final Processor<byte[], byte[], SinkKey, byte[]> processor;
    private final StandaloneRocksStore store;
    private final ReplayContext<SinkKey, byte[]> context;
    private final PartitionDigester digests;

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
        this.processor =
                switch (table) {
                    case BUCKETS -> new BucketProcessor(served, limits.emittedOffsets());
                    case OBJECTS -> new ObjectProcessor(served, limits, false);
                    case CHUNKS -> new ChunkProcessor(served, limits);
                    case IDENTITY -> new IdentityProcessor(served, limits.emittedOffsets());
                };
        processor.init(context);
        this.digests = served.digests(table, partition);
    }

    /**
     * Returns the input topics of a table. The first topic determines the table's partition count.
     */
    public static List<String> topics(MetadataTable table) {
        return switch (table) {
            case BUCKETS -> List.of(Topics.BUCKET_COMMANDS.name());
            case OBJECTS -> List.of(Topics.OBJECT_COMMANDS.name());
            case CHUNKS -> ChunkProcessor.SOURCES;
            case IDENTITY -> List.of(Topics.IDENTITY_COMMANDS.name());
        };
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
