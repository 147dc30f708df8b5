package io.cyxcloud.placement.streams;

import io.cyxcloud.events.query.MetadataTable;
import io.cyxcloud.events.query.PartitionDigest;
import io.cyxcloud.events.topic.Topics;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.Record;

/**
 * Replays one partition outside Kafka Streams into the caller's store, using the same processor as the live partition. Not thread-safe.
 */
public final class ReplayedPartition implements AutoCloseable {
    private static final long DIGEST_MAX_HOURS = 24;

    /**
 * Due work counts as finished after this many consecutive punctuations without a write.
 */
    private static final int QUIET_ROUNDS = 3;

    private final Processor<byte[], byte[], OutKey, byte[]> processor;
    private final DiskRows store;
    private final ReplayContext<OutKey, byte[]> context;
    private final DigestTaker digests;

    /**
 * Resumes at the position stored in {@code rows}.
 * @param limits the configuration of the live instances
 */
    public ReplayedPartition(MetadataTable table, int partition, DiskRows rows, FoldLimits limits) {
        ServedPartitions served = new ServedPartitions();
        this.store = rows;
        this.context = new ReplayContext<>(partition, store);
        this.processor =
                switch (table) {
                    case BUCKETS -> new BucketProcessor(served, limits.told());
                    case OBJECTS -> new ObjectProcessor(served, limits, false);
                    case CHUNKS -> new ChunkProcessor(served, limits);
                    case IDENTITY -> new IdentityProcessor(served, limits.told());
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

    /**
 * Folds a record. The records of each topic must be passed in offset order.
 */
    public void fold(ConsumerRecord<byte[], byte[]> record) {
        context.at(record);
        long timestampMs = Math.max(0, record.timestamp());
        processor.process(
                new Record<>(record.key(), record.value(), timestampMs, record.headers()));
    }

    /**
 * Completes all due background work and returns the digest of the store.
 */
    public PartitionDigest digest() throws InterruptedException {
        settle();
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

    private void settle() {
        int quiet = 0;
        while (quiet < QUIET_ROUNDS) {
            long before = store.writes();
            context.punctuate();
            quiet = store.writes() == before ? quiet + 1 : 0;
        }
    }
}
