package io.cyxcloud.placement.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.PlacementEvent;
import io.cyxcloud.events.chunk.PlacementEvent.StreamAbandoned;
import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.disk.DiskCommand.DeleteShards;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.ConfirmTime;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.IdleTick;
import io.cyxcloud.events.object.ObjectCommand.TrimHistory;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.object.WriteMethod;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.topology.ServedPartitions;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** History trims and abandoned streams, on the real processors with the default 7-day horizon. */
final class HistoryTrimTest {
    private static final GarbageLimits LIMITS = GarbageLimits.DEFAULT;
    private static final FoldLimits FOLDS =
            new FoldLimits(MembershipLimits.DEFAULT, LIMITS, 1, 1, _ -> {});

    private final TopicLog<ObjectCommand> commands = new TopicLog<>(Topics.OBJECT_COMMANDS, 0);
    private final TopicLog<PlacementEvent> placements = new TopicLog<>(Topics.PLACEMENTS, 0);
    private final TopicLog<StreamEvent> streams = new TopicLog<>(Topics.STREAM_EVENTS, 0);
    private final ServedPartitions served = new ServedPartitions();
    private final FoldTask objects;
    private final FoldTask chunks;
    private long nowMs = 1_000_000_000_000L;
    private long commandCount;

    HistoryTrimTest(@TempDir Path directory) {
        objects =
                FoldTask.of(directory, AggregateKind.OBJECTS, served, FOLDS, 0, List.of(commands));
        chunks =
                FoldTask.of(
                        directory,
                        AggregateKind.CHUNKS,
                        served,
                        FOLDS,
                        0,
                        List.of(placements, streams));
    }

    @Test
    void deletesOnlyStreamsReleasedBeforeTheCutoff() {
        put("live", 1);
        put("deleted", 2);
        put("overwritten", 3);
        put("recent", 4);
        delete("deleted");
        put("overwritten", 5);
        nowMs += 60_000;
        delete("recent");
        assertThat(deleted()).isEmpty();

        trim(30_000);

        assertThat(deleted()).containsExactlyInAnyOrder(stream(2), stream(3));
        assertThat(served.object(0).history().fromMs()).isEqualTo(nowMs - 30_000);
        assertThat(objects.rows("k")).as("history rows").hasSize(1);

        trim(0);
        assertThat(deleted()).containsExactly(stream(4));
    }

    @Test
    void laterDeletesKeepTheirFullWindowAndALongerKeepRestoresNothing() {
        put("key", 1);
        trim(0);
        long cutoffMs = nowMs;
        delete("key");
        trim(3_600_000);

        assertThat(deleted()).isEmpty();
        assertThat(served.object(0).history().fromMs()).isEqualTo(cutoffMs);
    }

    @Test
    void aScanOfManyStreamsContinuesAfterARestart() {
        int count = 1_300;
        for (int number = 1; number <= count + 1; number++) {
            put("key", number);
        }
        trim(0);
        fold();
        chunks.restart();

        assertThat(deleted()).hasSize(count).doesNotContain(stream(count + 1));
    }

    @Test
    void pointInTimeRestoreRejectsVersionFromTrimmedHistory() {
        put("key", 1);
        put("other", 2);
        long thenMs = nowMs;
        delete("key");
        delete("other");
        restore("other", 2, thenMs);
        trim(0);
        restore("key", 1, thenMs);

        assertThat(deleted()).containsExactly(stream(1));
        assertThat(served.object(0).newest(Given.BUCKET, "key")).isNull();
        assertThat(served.object(0).newest(Given.BUCKET, "other")).isNotNull();
    }

    @Test
    void anAbandonedStreamIsDeletedAtOnceButAnUploadInProgressIsNot() {
        put("live", 1);
        place(2);
        place(3);
        placements.append(new StreamAbandoned(stream(2), nowMs), nowMs);
        placements.append(new StreamAbandoned(stream(4), nowMs), nowMs);
        place(4); // its push was still running
        trim(0);

        assertThat(deleted()).containsExactlyInAnyOrder(stream(2), stream(4));
    }

    @Test
    void aRebuildThatPassesACorrectedClockJumpDeletesNoLiveStream() {
        long dayMs = 86_400_000;
        long writtenMs = nowMs;
        place(1); // placements are folded ahead of the commands
        place(2); // never committed
        commands.append(new IdleTick(Given.command(++commandCount)), writtenMs + 365 * dayMs);
        nowMs = writtenMs + 30 * dayMs;
        assertThat(deleted()).as("while the wrong time is in the future").isEmpty();
        nowMs = writtenMs + 400 * dayMs;
        assertThat(deleted()).as("after the wrong time has passed").isEmpty();

        nowMs = writtenMs;
        confirmTime();
        restore("key", 1, 0);
        nowMs = writtenMs + 400 * dayMs;
        confirmTime();
        assertThat(deleted()).containsExactly(stream(2));
    }

    @Test
    void aReleaseFromBeforeAGrowthWaitsForTheTrimOfTheChild() {
        put("key", 1);
        delete("key");
        fold();
        long offset = commandCount;
        streams.append(new StreamEvent.HistoryTrimmed(1, offset, 0, 0, 2, ++nowMs), nowMs);
        streams.append(new StreamEvent.HistoryTrimmed(0, offset, nowMs, 0, 2, nowMs), nowMs);
        fold();
        chunks.restart();
        assertThat(deleted()).isEmpty();

        streams.append(new StreamEvent.HistoryTrimmed(1, offset + 1, nowMs, 0, 2, nowMs), nowMs);
        assertThat(deleted()).containsExactly(stream(1));
    }

    @Test
    void aLeaseEndsOnlyWhenTheChildrenOfAnyPartitionHavePassedIt() {
        place(1);
        nowMs += 2 * 86_400_000;
        streams.append(new StreamEvent.ObjectWatermark(0, 2, nowMs), nowMs);
        streams.append(new StreamEvent.ObjectWatermark(1, 4, nowMs), nowMs);
        streams.append(new StreamEvent.ObjectWatermark(2, 4, nowMs), nowMs);
        assertThat(deleted()).isEmpty();

        streams.append(new StreamEvent.ObjectWatermark(3, 4, nowMs), nowMs);
        assertThat(deleted()).containsExactly(stream(1));
    }

    @Test
    void aRecoveryDeletesNothingWhileAParentLacksItsSeal() {
        served.evidence().setRecoveredPartitionCount(4);
        place(1);
        nowMs += 2 * 86_400_000;
        streams.append(new StreamEvent.ObjectWatermark(0, 2, nowMs), nowMs);
        streams.append(new StreamEvent.ObjectWatermark(1, 2, nowMs), nowMs);
        for (int partition : List.of(3, 2, 0, 1)) {
            assertThat(deleted()).isEmpty();
            streams.append(new StreamEvent.ObjectWatermark(partition, 4, nowMs), nowMs);
        }
        assertThat(deleted()).containsExactly(stream(1));
    }

    private void confirmTime() {
        commands.append(new ConfirmTime(Given.command(++commandCount), nowMs), nowMs);
    }

    private static StreamId stream(int number) {
        return Given.stream(number, 5).stream();
    }

    private void place(int number) {
        placements.append(StreamWrites.placed(stream(number), nowMs, nowMs + 86_400_000), nowMs);
    }

    private void put(String key, int number) {
        place(number);
        restore(key, number, 0);
    }

    private void restore(String key, int number, long asOfMs) {
        ObjectVersion version =
                StreamWrites.version(Given.id(++commandCount), Given.stream(number, 5), nowMs);
        commands.append(
                new CommitObject(
                        Given.command(commandCount),
                        Given.BUCKET,
                        key,
                        version,
                        new Always(),
                        WriteMethod.PUT,
                        asOfMs,
                        List.of(),
                        RequestOrigin.UNKNOWN,
                        null),
                ++nowMs);
    }

    private void delete(String key) {
        commands.append(
                new DeleteObject(
                        Given.command(++commandCount),
                        Given.BUCKET,
                        key,
                        new Always(),
                        nowMs,
                        null,
                        false),
                ++nowMs);
    }

    private void trim(long keepMs) {
        commands.append(new TrimHistory(Given.command(++commandCount), keepMs, "test"), ++nowMs);
    }

    private void fold() {
        objects.drain();
        objects.take(Topics.STREAM_EVENTS).forEach(event -> streams.append(event, nowMs));
        chunks.setClock(nowMs);
        chunks.drain();
    }

    /** Streams whose deletion was ordered since the last call. Log time does not advance. */
    private Set<StreamId> deleted() {
        fold();
        for (int step = 0; step < 20; step++) {
            chunks.punctuate(nowMs);
        }
        Set<StreamId> deleted = new HashSet<>();
        for (var command : chunks.take(Topics.DISK_COMMANDS)) {
            ((DeleteShards) command).shards().forEach(shard -> deleted.add(shard.chunk().stream()));
        }
        return deleted;
    }
}
