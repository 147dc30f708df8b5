package io.cyxcloud.placement.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.IdleTick;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.topology.ServedPartitions;
import io.cyxcloud.testkit.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random overwrites on the real object and chunk folds. Whenever the stream events are not those
 * that the commands imply, the chunk partition's time must stop, because deletion follows it.
 */
class LostTailModelTest {
    private static final int ROUNDS = 40;
    private static final long SEED = Seeds.next();
    private static final GarbageLimits GARBAGE = GarbageLimits.of(100_000, 1_000_000);
    private static final FoldLimits LIMITS =
            new FoldLimits(MembershipLimits.DEFAULT, GARBAGE, 1, 1, _ -> {});

    @TempDir private Path directory;
    private final TopicLog<ObjectCommand> commands = new TopicLog<>(Topics.OBJECT_COMMANDS, 0);
    private final TopicLog<StreamEvent> streamEvents = new TopicLog<>(Topics.STREAM_EVENTS, 0);
    private final ServedPartitions served = new ServedPartitions();
    private Random random = new Random(SEED);
    private long nowMs = 1_000_000;
    private int nextId = 100;

    @BeforeEach
    void seed(RepetitionInfo round) {
        if (round.getCurrentRepetition() == 1) {}
        random = new Random(SEED + round.getCurrentRepetition());
    }

    @RepeatedTest(ROUNDS)
    void releasesOfLostCommandsStopTime() {
        overwrite(2 + random.nextInt(20));
        publish(derive(objectFold()));
        int retained = random.nextInt(commands.entries.size());
        commands.entries.subList(retained, commands.entries.size()).clear();
        FoldTask reverted = objectFold();
        var _ = derive(reverted);

        assertTimeStopsWhile(reverted);
    }

    @RepeatedTest(ROUNDS)
    void lostReferencesStopTime() {
        overwrite(1 + random.nextInt(20));
        FoldTask objects = objectFold();
        List<StreamEvent> events = derive(objects);
        int last = events.size() - 1;
        while (!(events.get(last) instanceof StreamEvent.ForStream)) {
            last--;
        }
        publish(events.subList(0, random.nextInt(last + 1)));

        assertTimeStopsWhile(objects);
    }

    @RepeatedTest(ROUNDS)
    void eventsDuplicatedByImportAreNotReportedAsLoss() {
        overwrite(1 + random.nextInt(10));
        FoldTask objects = objectFold();
        publish(derive(objects));
        overwrite(1 + random.nextInt(10));
        List<StreamEvent> repeated = derive(objects);
        publish(repeated);
        publish(repeated);
        FoldTask chunks = chunkFold();
        Map<String, String> before = chunks.rows("f");

        advancePastHistoryWindow(objects);
        chunks.drain();

        assertThat(served.evidence().finding()).isEmpty();
        assertThat(chunks.rows("f")).isNotEqualTo(before);
    }

    private void assertTimeStopsWhile(FoldTask objects) {
        FoldTask chunks = chunkFold();
        Map<String, String> before = chunks.rows("f");
        assertThat(served.evidence().finding()).isEmpty();
        if (random.nextBoolean()) {
            chunks.restart();
        }

        overwrite(random.nextInt(30)); // reuses the lost offsets, and may pass them
        advancePastHistoryWindow(objects);
        chunks.drain();

        assertThat(served.evidence().finding().orElseThrow()).contains("cyx.stream-events");
        assertThat(chunks.rows("f")).isEqualTo(before);
    }

    private void overwrite(int count) {
        for (int i = 0; i < count; i++) {
            int id = nextId++;
            nowMs += 1 + random.nextInt(2_000);
            commands.append(
                    CommitObject.withoutAnnotations(
                            Given.command(id),
                            Given.BUCKET,
                            "key" + random.nextInt(3),
                            Given.version(id, 1 << 20),
                            new Always()),
                    nowMs);
        }
    }

    private void advancePastHistoryWindow(FoldTask objects) {
        for (long endMs = nowMs + 2 * GARBAGE.historyWindowMs(); nowMs < endMs; nowMs += 10_000) {
            commands.append(new IdleTick(Given.command(nextId++)), nowMs);
        }
        publish(derive(objects));
    }

    private void publish(List<StreamEvent> events) {
        events.forEach(event -> streamEvents.append(event, nowMs));
    }

    private static List<StreamEvent> derive(FoldTask objects) {
        objects.drain();
        return new ArrayList<>(objects.take(Topics.STREAM_EVENTS));
    }

    private FoldTask objectFold() {
        return FoldTask.of(
                directory,
                AggregateKind.OBJECTS,
                new ServedPartitions(),
                LIMITS,
                0,
                List.of(commands));
    }

    private FoldTask chunkFold() {
        FoldTask chunks =
                FoldTask.of(
                        directory, AggregateKind.CHUNKS, served, LIMITS, 0, List.of(streamEvents));
        chunks.drain();
        return chunks;
    }
}
