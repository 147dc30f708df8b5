package io.cyxcloud.repair.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.repair.RepairCommand;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.repair.RepairEvent;
import io.cyxcloud.events.repair.ShardTarget;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.api.ChunkTarget;
import io.cyxcloud.ingest.api.ShardRebuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class RepairAgentTest {
    private static final AvroCodec<RepairCommand> COMMAND =
            AvroCodec.forEvents(RepairCommand.class);
    private static final TopicPartition PARTITION =
            new TopicPartition(Topics.REPAIR_COMMANDS.name(), 0);
    private static final Duration MAX = Duration.ofSeconds(30);

    private final AtomicInteger outcomeCount = new AtomicInteger();

    /** The first poll fails, and so does the first outcome append. */
    @Test
    void continuesAfterPollAndAppendFailures() {
        MockConsumer<byte[], byte[]> consumer = new MockConsumer<>("earliest");
        MockConsumer<byte[], byte[]> failing = new MockConsumer<>("earliest");
        failing.setPollException(new KafkaException("fenced"));
        consumer.schedulePollTask(() -> {
            consumer.updateBeginningOffsets(Map.of(PARTITION, 0L));
            consumer.rebalance(List.of(PARTITION));
            addCommand(consumer, 0);
        });
        // a real broker would redeliver the record
        consumer.schedulePollTask(() -> addCommand(consumer, 0));
        RepairExecutor work =
                new RepairExecutor(
                        new NoChunk(_ -> {}), never(), new Outcomes(1), new NoOpRepairListener());
        try (RepairAgent _ =
                new RepairAgent(List.of(failing, consumer).iterator()::next, work, 4)) {
            Awaitility.await().atMost(MAX).until(() -> committed(consumer) == 1);
        }
        assertThat(outcomeCount).hasValue(2);
        assertThat(failing.closed()).isTrue();
        assertThat(consumer.closed()).isTrue();
    }

    /** The first command ends last. A concurrency of two lets the others overtake it. */
    @Test
    void slowRepairBlocksCommitsButNotOtherRepairs() {
        MockConsumer<byte[], byte[]> consumer = new MockConsumer<>("earliest");
        consumer.schedulePollTask(() -> {
            consumer.updateBeginningOffsets(Map.of(PARTITION, 0L));
            consumer.rebalance(List.of(PARTITION));
            for (int i = 0; i < 4; i++) {
                addCommand(consumer, i);
            }
        });
        List<Long> committedBefore = new ArrayList<>();
        NoChunk chunks =
                new NoChunk(chunk -> {
                    if (chunk == 0) {
                        Awaitility.await().atMost(MAX).until(() -> outcomeCount.get() == 3);
                        committedBefore.add(committed(consumer));
                    }
                });
        RepairExecutor work =
                new RepairExecutor(chunks, never(), new Outcomes(0), new NoOpRepairListener());
        try (RepairAgent _ = new RepairAgent(() -> consumer, work, 2)) {
            Awaitility.await().atMost(MAX).until(() -> committed(consumer) == 4);
        }
        assertThat(committedBefore).containsExactly(0L);
    }

    private static void addCommand(MockConsumer<byte[], byte[]> consumer, int number) {
        RepairScheduled command =
                RepairScheduled.of(
                        new ChunkId(new StreamId(new UUID(1, 2)), number),
                        List.of(new ShardTarget(1, new DiskId("n1"))),
                        "12 left",
                        1,
                        5,
                        6);
        var record =
                new ConsumerRecord<>(
                        PARTITION.topic(), 0, number, new byte[16], COMMAND.encode(command));
        RecordMarker.add(record.headers(), record.topic(), record.value());
        consumer.addRecord(record);
    }

    private static long committed(MockConsumer<byte[], byte[]> consumer) {
        OffsetAndMetadata committed = consumer.committed(Set.of(PARTITION)).get(PARTITION);
        return committed == null ? 0 : committed.offset();
    }

    private static ShardRebuilder never() {
        return (_, _) -> {
            throw new AssertionError("unexpected rebuild");
        };
    }

    private final class Outcomes implements RepairExecutor.OutcomeLog {
        private final int failureCount;

        /** Fails the given number of initial appends. */
        Outcomes(int failureCount) {
            this.failureCount = failureCount;
        }

        @Override
        public CompletableFuture<?> append(RepairEvent event) {
            return outcomeCount.incrementAndGet() <= failureCount
                    ? CompletableFuture.failedFuture(new KafkaException("append failed"))
                    : CompletableFuture.completedFuture(event);
        }

        @Override
        public CompletableFuture<?> append(ShardEvent event) {
            throw new AssertionError("unexpected shard event");
        }
    }

    private static final class NoChunk implements ChunkDirectory {
        private final IntConsumer onLookup;

        /** Passes the chunk index of each lookup to the callback. */
        NoChunk(IntConsumer onLookup) {
            this.onLookup = onLookup;
        }

        @Override
        public ChunkTarget choose(ChunkId chunk, StorageClass storageClass) {
            throw new IllegalStateException("unexpected write");
        }

        @Override
        public List<ChunkLocation> locate(StreamId stream, int firstChunk, int chunkCount) {
            onLookup.accept(firstChunk);
            return List.of();
        }

        @Override
        public Optional<DiskInfo> disk(DiskId id) {
            return Optional.empty();
        }
    }
}
