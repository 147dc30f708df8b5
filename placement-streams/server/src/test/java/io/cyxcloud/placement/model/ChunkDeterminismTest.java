package io.cyxcloud.placement.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.PlacementEvent;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardDeleted;
import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.chunk.StreamEvent.DisksDown;
import io.cyxcloud.events.chunk.StreamEvent.ObjectWatermark;
import io.cyxcloud.events.disk.DiskCommand;
import io.cyxcloud.events.disk.DiskCommand.DeleteShards;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.topology.ServedPartitions;
import io.cyxcloud.testkit.Seeds;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * G3 for the chunk store: two tasks fold the same records and run their background steps at the
 * same points, but read different wall clocks. After every step, all their rows must be
 * byte-identical, including those that a digest omits.
 */
class ChunkDeterminismTest {
    private static final int STEPS = 250;
    private static final long STEP_MS = 1_000;
    private static final long LEASE_MS = 10_000;
    private static final FoldLimits LIMITS =
            new FoldLimits(
                    MembershipLimits.DEFAULT,
                    GarbageLimits.of(15_000, 3 * LEASE_MS),
                    1,
                    1,
                    _ -> {});

    private final TopicLog<PlacementEvent> placements = new TopicLog<>(Topics.PLACEMENTS, 0);
    private final TopicLog<ShardEvent> shards = new TopicLog<>(Topics.SHARD_EVENTS, 0);
    private final TopicLog<StreamEvent> streams = new TopicLog<>(Topics.STREAM_EVENTS, 0);
    private final long seed = Seeds.next();
    private final Random random = new Random(seed);
    @TempDir private Path directory;

    @ParameterizedTest(name = "log time is {0} ms ahead of the wall clocks")
    @ValueSource(longs = {-600_000, 0, 2_500})
    void noRowDependsOnTheWallClock(long leadMs) {
        FoldTask one = task();
        FoldTask other = task();
        int deletedCount = 0;
        for (int step = 1; step <= STEPS; step++) {
            long logMs = 1_000_000 + step * STEP_MS;
            appendRandomRecords(step, logMs);
            // The clocks differ, but have both passed the same watermarks.
            long oneMs = logMs - leadMs;
            long otherMs = oneMs + random.nextLong(1, STEP_MS / 2);
            one.setClock(oneMs);
            other.setClock(otherMs);
            for (int i = 0; i < 30; i++) {
                int log = random.nextInt(3);
                assertThat(other.processNext(log)).isEqualTo(one.processNext(log));
            }
            one.punctuate(oneMs);
            other.punctuate(otherMs);

            assertThat(other.allRows())
                    .as("-Dseed=%d step %d", seed, step)
                    .isEqualTo(one.allRows());
            deletedCount += confirmMostDeletions(one, logMs);
        }
        assertThat(deletedCount).as("-Dseed=%d", seed).isPositive();
    }

    @Test
    void sweepsRightAfterAStartWhileLogTimeIsAhead() {
        long wallClockMs = 100_000_000;
        long logMs = wallClockMs + 1_800_000;
        StreamId stream = new StreamId(Given.id(1));
        FoldTask task = task();
        task.setClock(wallClockMs);
        placements.append(StreamWrites.placed(stream, 1_000, 1_000 + LEASE_MS), 1_000);
        shards.append(StreamWrites.stored(stream, 0, 1_000), 1_000);
        streams.append(new ObjectWatermark(0, 1, logMs), logMs);
        for (int log = 0; log < 3; log++) {
            assertThat(task.processNext(log)).isTrue();
        }

        task.punctuate(wallClockMs + STEP_MS);

        assertThat(task.take(Topics.DISK_COMMANDS)).isNotEmpty();
    }

    private FoldTask task() {
        return FoldTask.of(
                directory,
                AggregateKind.CHUNKS,
                new ServedPartitions(),
                LIMITS,
                0,
                List.of(placements, shards, streams));
    }

    private void appendRandomRecords(int step, long logMs) {
        StreamId stream = new StreamId(Given.id(step));
        if (random.nextInt(4) > 0) {
            placements.append(StreamWrites.placed(stream, logMs, logMs + LEASE_MS), logMs);
        }
        for (int index = random.nextInt(3); index < StreamWrites.DISKS.size(); index++) {
            long diskClockMs = random.nextBoolean() ? logMs : 0;
            shards.append(StreamWrites.stored(stream, index, diskClockMs), logMs);
        }
        if (random.nextInt(20) == 0) {
            List<DiskId> down = StreamWrites.DISKS.subList(0, random.nextInt(3));
            streams.append(new DisksDown(step, down, logMs, List.of(), List.of()), logMs);
        }
        streams.append(new ObjectWatermark(0, 1, logMs), logMs);
    }

    private int confirmMostDeletions(FoldTask task, long logMs) {
        int count = 0;
        for (DiskCommand command : task.take(Topics.DISK_COMMANDS)) {
            DeleteShards delete = (DeleteShards) command;
            if (random.nextInt(5) > 0) {
                delete.shards()
                        .forEach(shard ->
                                shards.append(
                                        new ShardDeleted(shard, delete.disk(), logMs), logMs));
                count += delete.shards().size();
            }
        }
        return count;
    }
}
