package io.cyxcloud.repair.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.ChunkHealth;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.repair.RepairEvent;
import io.cyxcloud.events.repair.RepairEvent.RepairCancelled;
import io.cyxcloud.events.repair.RepairEvent.RepairFailed;
import io.cyxcloud.events.repair.RepairEvent.ShardRelocated;
import io.cyxcloud.events.repair.ShardTarget;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.api.ChunkTarget;
import io.cyxcloud.ingest.api.ShardRebuilder;
import io.cyxcloud.ingest.api.ShardRebuilder.Outcome;
import io.cyxcloud.ingest.api.ShardRebuilder.Outcome.Failed;
import io.cyxcloud.ingest.api.ShardRebuilder.Outcome.HashMismatch;
import io.cyxcloud.ingest.api.ShardRebuilder.Outcome.Intact;
import io.cyxcloud.ingest.api.ShardRebuilder.Outcome.Rebuilt;
import io.cyxcloud.ingest.error.IngestException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class RepairExecutorTest {
    private static final ShardId SHARD =
            new ShardId(new ChunkId(new StreamId(new UUID(1, 2)), 3), 4);
    private static final DiskId OLD = new DiskId("n0");
    private static final DiskInfo DISK =
            new DiskInfo(
                    new DiskId("n1"),
                    new DiskLocation("dc", "r"),
                    new DiskEndpoint("localhost", 1),
                    1,
                    DiskHealth.HEALTHY);

    private final List<RepairEvent> outcomes = new ArrayList<>();
    private final List<ShardEvent> shardEvents = new ArrayList<>();

    private boolean missing = true;
    private boolean known = true;
    private boolean metadataAvailable = true;

    private void execute(long leaseEndMs, ShardRebuilder rebuilder, DiskId... targets) {
        List<ShardTarget> all = new ArrayList<>();
        for (int i = 0; i < targets.length; i++) {
            all.add(new ShardTarget(SHARD.index() + i, targets[i]));
        }
        new RepairExecutor(new OneDisk(), rebuilder, new Recorded(), new NoOpRepairListener())
                .execute(RepairScheduled.of(SHARD.chunk(), all, "12 left", 2, 5, leaseEndMs));
    }

    private void execute(ShardRebuilder rebuilder) {
        execute(Long.MAX_VALUE, rebuilder, DISK.id());
    }

    private static ShardRebuilder outcome(Outcome outcome) {
        return (location, targets) -> {
            assertThat(targets.values()).containsOnly(DISK);
            return targets.keySet().stream().collect(Collectors.toMap(i -> i, _ -> outcome));
        };
    }

    private static ShardRebuilder never() {
        return (_, _) -> {
            throw new AssertionError("unexpected rebuild");
        };
    }

    @Test
    void aRebuiltShardIsRelocated() {
        execute(outcome(new Rebuilt(7, Bytes.EMPTY, List.of(2, 3))));
        assertThat(outcomes)
                .singleElement()
                .isInstanceOfSatisfying(
                        ShardRelocated.class,
                        moved -> {
                            assertThat(moved.from()).isEqualTo(OLD);
                            assertThat(moved.to()).isEqualTo(DISK.id());
                            assertThat(moved.sources()).containsExactly(2, 3);
                        });
        // the disk publishes its own acknowledgement
        assertThat(shardEvents).isEmpty();
    }

    @Test
    void acknowledgesIntactShardAgain() {
        execute(outcome(new Intact(7, Bytes.EMPTY)));
        assertThat(outcomes).hasSize(1).allMatch(ShardRelocated.class::isInstance);
        assertThat(shardEvents)
                .singleElement()
                .isInstanceOfSatisfying(
                        ShardStored.class,
                        stored -> {
                            assertThat(stored.disk()).isEqualTo(DISK.id());
                            assertThat(stored.sizeBytes()).isEqualTo(7);
                        });
    }

    @Test
    void reportsFailureReasonPerShard() {
        execute((_, _) -> {
            throw new IngestException(IngestException.Kind.UNREADABLE, "9 of 14");
        });
        execute(outcome(new Failed("disk full")));
        execute(
                Long.MAX_VALUE,
                outcome(new Rebuilt(7, Bytes.EMPTY, List.of(2, 3))),
                new DiskId("gone"),
                DISK.id());
        assertThat(outcomes.subList(0, 3))
                .extracting(outcome -> ((RepairFailed) outcome).reason())
                .containsExactly(
                        "9 of 14", "disk full", "the target disk is not in the cluster map");
        assertThat(outcomes.subList(0, 3))
                .extracting(outcome -> ((RepairFailed) outcome).attempt())
                .containsOnly(2);
        assertThat(outcomes.getLast()).isInstanceOf(ShardRelocated.class);
    }

    @Test
    void cancelsObsoleteRepairs() {
        missing = false;
        execute(never());
        known = false;
        execute(never());
        assertThat(outcomes)
                .extracting(outcome -> ((RepairCancelled) outcome).reason())
                .containsExactly(
                        "the shard no longer needs to be rebuilt or moved",
                        "the chunk is no longer referenced");
    }

    @Test
    void executesCommandWithExpiredLease() {
        execute(1, outcome(new Rebuilt(7, Bytes.EMPTY, List.of(2, 3))), DISK.id());
        assertThat(outcomes).hasSize(1).allMatch(ShardRelocated.class::isInstance);
    }

    @Test
    void hashMismatchCancelsInsteadOfFailingTheDisk() {
        execute(outcome(new HashMismatch("another hash")));
        assertThat(outcomes)
                .extracting(outcome -> ((RepairCancelled) outcome).reason())
                .containsExactly("another hash");
    }

    @Test
    void failsWhenChunkLookupFails() {
        metadataAvailable = false;
        execute(Long.MAX_VALUE, never(), DISK.id(), OLD);
        assertThat(outcomes)
                .extracting(outcome -> ((RepairFailed) outcome).reason())
                .containsExactly("metadata is unavailable", "metadata is unavailable");
    }

    private final class Recorded implements RepairExecutor.OutcomeLog {
        @Override
        public CompletableFuture<?> append(RepairEvent event) {
            outcomes.add(event);
            return CompletableFuture.completedFuture(event);
        }

        @Override
        public CompletableFuture<?> append(ShardEvent event) {
            shardEvents.add(event);
            return CompletableFuture.completedFuture(event);
        }
    }

    private final class OneDisk implements ChunkDirectory {
        @Override
        public ChunkTarget choose(ChunkId chunk, StorageClass storageClass) {
            throw new IllegalStateException("unexpected write");
        }

        @Override
        public List<ChunkLocation> locate(StreamId stream, int firstChunk, int chunkCount) {
            if (!metadataAvailable) {
                throw new IllegalStateException("metadata is unavailable");
            }
            ChunkLocation location =
                    new ChunkLocation(
                            SHARD.chunk(),
                            "STANDARD",
                            RedundancyScheme.RS_10_4,
                            70,
                            7,
                            List.of(new ShardLocation(SHARD.index(), OLD, true)),
                            new ChunkHealth(
                                    missing ? List.of(SHARD.index(), SHARD.index() + 1) : List.of(),
                                    12));
            return known ? List.of(location) : List.of();
        }

        @Override
        public Optional<DiskInfo> disk(DiskId id) {
            return Optional.of(DISK).filter(disk -> disk.id().equals(id));
        }
    }
}
