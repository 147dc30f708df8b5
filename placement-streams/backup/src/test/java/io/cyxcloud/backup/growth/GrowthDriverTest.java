package io.cyxcloud.backup.growth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.backup.growth.core.GrowthPlan;
import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.object.GrowthStep;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.AdoptRows;
import io.cyxcloud.events.object.ObjectCommand.AdvanceGrowth;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.placement.api.CommandLog;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.MetadataQuery.FindLayout;
import io.cyxcloud.placement.api.query.MetadataQuery.FindMovingRows;
import io.cyxcloud.placement.api.query.MetadataResponse.LayoutResponse;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.api.row.GrowthPhase;
import io.cyxcloud.placement.api.row.LayoutRow;
import io.cyxcloud.placement.client.RoutedMetadata;
import io.cyxcloud.placement.client.StateCounts;
import io.cyxcloud.placement.client.routing.Partitions;
import io.cyxcloud.placement.client.routing.RetryingQueryClient;
import io.cyxcloud.placement.object.core.JournalLease;
import io.cyxcloud.testkit.Seeds;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class GrowthDriverTest {
    private static final BucketId BUCKET = new BucketId(new UUID(1, 2));
    private static final int TARGET = 8;
    private static final int STEPS_MAX = 100;

    @Test
    void aDriverFromBeforeARecoveryTakesNoStep() throws InterruptedException {
        Cluster cluster = new Cluster(4);
        cluster.placement.recover(1);
        var queries = new RetryingQueryClient(cluster.placement.route());
        var paused = new GrowthDriver(queries, cluster.placement.pinned(), cluster, TARGET);
        cluster.placement.recover(2);
        var next = new GrowthDriver(queries, cluster.placement.pinned(), cluster, TARGET);
        do {
            var before = IntStream.range(0, TARGET).mapToObj(cluster::layout).toList();
            var _ = paused.step();
            assertThat(IntStream.range(0, TARGET).mapToObj(cluster::layout)).isEqualTo(before);
        } while (next.step());
        cluster.finish();
    }

    @Test
    void laterPartitionsInheritTheFenceOfARecovery() throws InterruptedException {
        Cluster cluster = new Cluster(32);
        cluster.placement.recover(1);
        Metadata paused = cluster.client.pinned();
        cluster.placement.recover(2);
        cluster.placement.addPartitions(2 * TARGET);
        cluster.drive(cluster.driver(2 * TARGET));

        assertThat(cluster.keys).anyMatch(key -> Partitions.of(BUCKET, key, 2 * TARGET) >= TARGET);
        for (String key : cluster.keys) {
            var delete =
                    new ObjectCommand.DeleteObject(
                            newId(), BUCKET, key, new WriteCondition.Always(), 1, null, false);
            assertThatThrownBy(() -> paused.execute(delete)).hasMessageContaining("was recovered");
            assertThat(cluster.client.object(BUCKET, key)).isPresent();
            cluster.client.pinned().execute(delete);
            assertThat(cluster.client.object(BUCKET, key)).isEmpty();
        }
    }

    @Test
    void aBarrierSeparatesAllStepsAndEventsPrecedeTheSwitch() throws Exception {
        var cluster = new Cluster(1);
        cluster.finish();
        assertThat(String.join(" ", cluster.trace))
                .isEqualTo(
                        "chunks | BEGIN | BEGIN | CLEAR | rows | SEAL | SEAL | rows last events | SWITCH | SWITCH | OPEN | OPEN | PRUNE | PRUNE");
    }

    @Test
    void copiesManyPagesWhileClientsWrite() throws Exception {
        var cluster = new Cluster(400);
        cluster.finish();
        assertThat(cluster.appendCount.get()).isGreaterThan(appendCount() + 5 * TARGET);
    }

    /** The driver stands still during the reads, so one that waited for it would fail. */
    @Test
    void readsContinueAfterEveryStep() throws Exception {
        var cluster = new Cluster(16);
        GrowthDriver driver = cluster.driver(TARGET);
        for (int step = 0; step < STEPS_MAX && driver.step(); step++) {
            assertThat(cluster.keys)
                    .allMatch(key -> cluster.client.object(BUCKET, key).isPresent());
            for (Metadata reader :
                    List.of(cluster.client, cluster.placement.metadata().staleOk())) {
                assertThat(reader.list(new ListQuery(BUCKET, "", "", "", 100)).entries())
                        .extracting("key")
                        .containsExactlyInAnyOrderElementsOf(cluster.keys);
                assertThat(
                                reader.versions(new VersionsQuery(BUCKET, "", "", "", null, 10))
                                        .entries())
                        .extracting("key")
                        .isEqualTo(cluster.keys.stream().sorted().limit(10).toList());
                assertThat(reader.size(List.of(BUCKET)).objectCount()).isEqualTo(16);
            }
        }
    }

    @Test
    void writesCannotOutrunTheCopy() throws Exception {
        var cluster = new Cluster(250);
        cluster.driveUntil("RENEW");
        GrowthDriver driver = cluster.driver(TARGET);
        for (int steps = 0; !cluster.trace.contains("SEAL"); steps++) {
            assertThat(steps).isLessThan(10);
            assertThat(cluster.flood()).isFalse();
            driver.step();
        }
        assertThat(cluster.keys).hasSizeGreaterThan(250);
        cluster.finish();
    }

    @Test
    void writesDoNotWaitForAStalledCopy() throws Exception {
        var cluster = new Cluster(250);
        cluster.driveUntil("RENEW");
        assertThat(cluster.flood()).isFalse();
        cluster.clockMs.addAndGet(5_000);
        assertThat(cluster.put()).isTrue();
    }

    @Test
    void aLongStallEndsTheJournalAndRestartsTheCopy() throws Exception {
        for (int keyCount : List.of(16, 400)) {
            for (int parent : List.of(0, 1)) {
                var cluster = new Cluster(keyCount);
                cluster.driveUntil("rows");
                cluster.placement.skipCommands(parent, JournalLease.COMMANDS_MAX);
                IntStream.range(0, 16).forEach(_ -> assertThat(cluster.put()).isTrue());
                var journal = new FindMovingRows(parent, Bytes.ofHex("7a"));
                assertThat(cluster.placement.route().query(journal, GrowthDriver.TIMEOUT))
                        .extracting("upTo")
                        .isEqualTo(journal.after());
                cluster.finish();
                assertThat(cluster.trace).containsSubsequence("PRUNE", "BEGIN", "CLEAR", "last");
            }
        }
    }

    @Test
    void writesResumeIfAJournalEndsDuringThePause() throws Exception {
        var cluster = new Cluster(400);
        cluster.driveUntil("SEAL");
        cluster.placement.skipCommands(1, JournalLease.COMMANDS_MAX);
        assertThat(cluster.endPause()).isEqualTo("| SEAL | ABANDON | ABANDON");
        cluster.finish();
    }

    @Test
    void writesResumeAfterARecoveryDuringThePause() throws Exception {
        assertThat(recoveredBeforeTheLastChild().endPause())
                .isEqualTo("| CLEAR | ABANDON | ABANDON | ABANDON");
    }

    @Test
    void aDriverThatPausesWhileItAbandonsACopyHarmsNothing() throws Exception {
        for (int at = 1; at <= TARGET; at++) {
            Cluster cluster = recoveredBeforeTheLastChild();
            cluster.beforeAppend(
                    cluster.appendCount.get() + at, () -> cluster.driveUntil("SWITCH"));
            cluster.finish();
        }
    }

    @Test
    void theTargetCanRiseAfterAChildHasLeftTheCopy() throws Exception {
        raiseTheTargetAfter(2, GrowthStep.CLEAR);
    }

    @Test
    void theTargetCanRiseAfterAParentHasBegunALaterCopy() throws Exception {
        raiseTheTargetAfter(1, GrowthStep.BEGIN);
    }

    private static void raiseTheTargetAfter(int partition, GrowthStep step) throws Exception {
        var cluster = new Cluster(16);
        cluster.send(0, new AdvanceGrowth(newId(), TARGET / 2, 0, GrowthStep.BEGIN));
        cluster.send(partition, new AdvanceGrowth(newId(), TARGET / 2, 1, step));
        cluster.finish();
    }

    @Test
    void lateCommandsOfAnAbandonedCopyChangeNothing() throws Exception {
        Cluster cluster = recoveredBeforeTheLastChild();
        var _ = cluster.endPause();
        List<Runnable> late = List.copyOf(cluster.repeats);
        GrowthDriver driver = cluster.driver(TARGET);
        for (int step = 0; step < STEPS_MAX && driver.step(); step++) {
            var before = List.of(cluster.layout(0), cluster.layout(1));
            late.forEach(Runnable::run);
            assertThat(List.of(cluster.layout(0), cluster.layout(1))).isEqualTo(before);
            cluster.put();
        }
        cluster.finish();
    }

    @Test
    void aCommandForAllPartitionsIsRepeatedAfterAnAbandonedPause() {
        var cluster = new Cluster(1);
        cluster.send(0, new AdvanceGrowth(newId(), TARGET, 0, GrowthStep.BEGIN));
        cluster.beforeAppend(
                1, () -> cluster.send(0, new AdvanceGrowth(newId(), TARGET, 0, GrowthStep.SEAL)));
        cluster.beforeAppend(
                2,
                () -> cluster.send(0, new AdvanceGrowth(newId(), TARGET, 1, GrowthStep.ABANDON)));
        new RoutedMetadata(cluster.placement.route(), cluster, GrowthDriver.TIMEOUT)
                .appendToAll(new ObjectCommand.IdleTick(newId()));
        assertThat(cluster.appendCount).hasValue(4);
    }

    @Test
    void aParentThatHasLostItsLastStepsSwitchesOnlyFromTheSealOfItsChildren() {
        var sealed = new LayoutRow(GrowthPhase.SEALED, 2, 4, 0, Bytes.EMPTY, 10);
        var open = new LayoutRow(GrowthPhase.STABLE, 4, 4, 0, Bytes.EMPTY, 10);
        var later = new LayoutRow(GrowthPhase.STABLE, 4, 4, 0, Bytes.EMPTY, 30);
        var plan = new GrowthPlan(List.of(sealed, later, open, later), 1);
        assertThat(plan.isBroken()).isFalse();
        assertThat(plan.next(false))
                .contains(new GrowthPlan.Advance(GrowthStep.SWITCH, 4, List.of(0)));
        assertThat(new GrowthPlan(List.of(sealed, later, later, later), 1).isBroken()).isTrue();
    }

    @Test
    void countsTheCopiedAndThePrunedRows() throws Exception {
        var cluster = new Cluster(400);
        var counts = new StateCounts(cluster.placement.route(), GrowthDriver.TIMEOUT);
        Map<GrowthPhase, List<Long>> figures = new EnumMap<>(GrowthPhase.class);
        GrowthDriver driver = cluster.driver(TARGET);
        for (int step = 0; step < STEPS_MAX && driver.step(); step++) {
            figures.computeIfAbsent(counts.layout().phase(), _ -> new ArrayList<>())
                    .add(counts.grownRows(TARGET));
        }
        for (GrowthPhase phase : List.of(GrowthPhase.COPYING, GrowthPhase.PRUNING)) {
            assertThat(figures.get(phase)).startsWith(0L).isSorted().anyMatch(rows -> rows > 100);
        }
    }

    @Test
    void anotherDriverContinuesAfterAnyAppend() throws Exception {
        for (int at = appendCount(); at > 0; at--) {
            var cluster = new Cluster(16);
            cluster.beforeAppend(
                    at,
                    () -> {
                        throw new MetadataUnavailableException("killed");
                    });
            assertThatThrownBy(cluster::finish).hasMessage("killed");
            cluster.generation += at % 2;
            cluster.finish();
        }
    }

    @Test
    void aDriverThatPausesAtAnyAppendHarmsNothing() throws Exception {
        for (int at = appendCount(); at > 0; at--) {
            var cluster = new Cluster(16);
            cluster.beforeAppend(at, cluster::finish);
            cluster.finish();
        }
    }

    @Test
    void aLateStartWithALowerTargetDoesNotStallTheGrowth() throws Exception {
        var cluster = new Cluster(16);
        cluster.driveUntil("rows");
        cluster.placement.skipCommands(0, JournalLease.COMMANDS_MAX);
        cluster.driveUntil("PRUNE");
        long generation = cluster.layout(0).generation();
        cluster.send(0, new AdvanceGrowth(newId(), TARGET / 2, generation, GrowthStep.BEGIN));
        assertThat(cluster.layout(0).targetCount()).isEqualTo(TARGET / 2);
        cluster.finish();
    }

    @Test
    void noStepOfAnEarlierAttemptHasAnEffect() throws Exception {
        Cluster cluster = recoveredBeforeTheLastChild();
        long earlier = cluster.layout(0).generation();
        var _ = cluster.endPause();
        GrowthDriver driver = cluster.driver(TARGET);
        for (int steps = 0; steps < STEPS_MAX && driver.step(); steps++) {
            for (int p = 0; p < 3; p++) {
                LayoutRow before = cluster.layout(p);
                for (GrowthStep step : GrowthStep.values()) {
                    cluster.send(p, new AdvanceGrowth(newId(), TARGET, earlier, step));
                    cluster.send(p, new AdvanceGrowth(newId(), 2 * TARGET, earlier, step));
                }
                assertThat(cluster.layout(p)).isEqualTo(before);
            }
        }
        cluster.finish();
    }

    @Test
    void driversWithAnyTargetMayPauseAnywhereForAnyTime() throws Exception {
        for (int i = 0; i < Integer.getInteger("seeds", 5); i++) {
            race(new Random(Seeds.next()));
        }
    }

    /**
     * A driver that pauses while it reads sees layouts of different times. One that pauses later
     * leaves commands that arrive at any time.
     */
    private static void race(Random random) throws InterruptedException {
        var cluster = new Cluster(8);
        List<List<LayoutRow>> past = new ArrayList<>();
        GrowthDriver driver = cluster.driver(TARGET / 2);
        for (int turn = 0; turn < 200; turn++) {
            past.add(IntStream.range(0, TARGET).mapToObj(cluster::layout).toList());
            assertThat(new GrowthPlan(past.getLast(), 0).isBroken()).isFalse();
            int target = Math.max(cluster.layout(0).count(), TARGET >> random.nextInt(2));
            switch (random.nextInt(30)) {
                case 0 ->
                        cluster.placement.skipCommands(
                                random.nextInt(2), JournalLease.COMMANDS_MAX);
                case 1 -> {
                    cluster.generation++;
                    driver = cluster.driver(target);
                }
                case 2, 3 -> cluster.put();
                case 4, 5, 6, 7, 8, 9, 10, 11, 12 -> {
                    if (cluster.layout(0).count() == TARGET || !driver.step()) {
                        driver = cluster.driver(TARGET);
                        driver.step();
                    }
                }
                case 13, 14 ->
                        cluster.repeats.stream()
                                .filter(_ -> random.nextInt(8) == 0)
                                .forEach(Runnable::run);
                default -> stepLate(cluster, past, random);
            }
        }
        cluster.finish();
    }

    private static void stepLate(Cluster cluster, List<List<LayoutRow>> past, Random random) {
        int start = past.size() - 1 - random.nextInt(Math.min(past.size(), 1 << random.nextInt(8)));
        LayoutRow first = past.get(start).getFirst();
        int target = first.phase() == GrowthPhase.STABLE ? TARGET >> random.nextInt(2) : 0;
        var plan =
                new GrowthPlan(
                        IntStream.range(0, Math.max(target, first.targetCount()))
                                .mapToObj(p ->
                                        p == 0
                                                ? first
                                                : past.get(random.nextInt(start, past.size()))
                                                        .get(p))
                                .toList(),
                        random.nextLong(cluster.generation + 1));
        if (!plan.isBroken()
                && plan.next(random.nextBoolean()).orElse(null)
                        instanceof GrowthPlan.Advance late) {
            var command =
                    new AdvanceGrowth(
                            newId(), late.targetCount(), plan.generationOf(late), late.step());
            late.partitions().stream()
                    .filter(_ -> random.nextBoolean())
                    .forEach(p -> cluster.send(p, command));
        }
    }

    @Test
    void rowsOfAnEarlierGenerationAreNeverServed() throws Exception {
        var cluster = new Cluster(16);
        GrowthDriver stale = cluster.driver(TARGET);
        cluster.generation++;
        assertThatThrownBy(() -> cluster.drive(stale)).hasMessageContaining("new generation");
        assertThat(cluster.trace).doesNotContain("last");
        cluster.trace.clear();
        cluster.finish();
        assertThat(cluster.trace).startsWith("|", "CLEAR");
    }

    @Test
    void reportsAChildWhoseParentHasLostItsSeal() throws Exception {
        var cluster = new Cluster(1);
        cluster.send(2, new AdvanceGrowth(newId(), TARGET, 0, GrowthStep.CLEAR));
        cluster.send(
                2, new AdoptRows(newId(), TARGET, 0, Bytes.EMPTY, Bytes.ofHex("7a"), List.of(), 1));
        assertThatThrownBy(cluster::finish).hasMessageContaining("backup");
        assertThat(cluster.trace).containsExactly("loss");
    }

    @Test
    void refusesACountThatIsNoDoubling() throws Exception {
        assertThatThrownBy(new Cluster(1).driver(6)::step)
                .hasMessageContaining("[4, 8, 16, 32, 64]");
    }

    /** Returns a paused cluster in which all children but one have switched. */
    private static Cluster recoveredBeforeTheLastChild() throws InterruptedException {
        var rehearsal = new Cluster(16);
        rehearsal.driveUntil("last");
        var cluster = new Cluster(16);
        cluster.beforeAppend(
                rehearsal.appendCount.get(),
                () -> {
                    throw new MetadataUnavailableException("killed");
                });
        assertThatThrownBy(() -> cluster.driveUntil("last")).hasMessage("killed");
        cluster.generation++;
        return cluster;
    }

    private static int appendCount() throws InterruptedException {
        var cluster = new Cluster(16);
        cluster.finish();
        return cluster.appendCount.get();
    }

    private static CommandId newId() {
        return new CommandId(UUID.randomUUID());
    }

    private static final class Cluster implements GrowthDriver.Cluster, CommandLog {
        private final AtomicLong clockMs = new AtomicLong(System.currentTimeMillis());
        private final InMemoryPlacement placement = new InMemoryPlacement(clockMs::incrementAndGet);
        private final Metadata client = placement.metadata();
        private final Set<String> keys = ConcurrentHashMap.newKeySet();
        private final List<String> trace = new CopyOnWriteArrayList<>();
        private final AtomicInteger appendCount = new AtomicInteger();
        private final Map<Integer, Executable> faults = new HashMap<>();
        private final List<Runnable> repeats = new CopyOnWriteArrayList<>();
        private long generation;

        Cluster(int keyCount) {
            client.execute(new CreateBucket(newId(), "b", BUCKET, "owner", "", 1));
            IntStream.range(0, keyCount).forEach(_ -> put());
            placement.addPartitions(TARGET);
        }

        void beforeAppend(int number, Executable fault) {
            faults.put(number, fault);
        }

        GrowthDriver driver(int target) throws InterruptedException {
            return new GrowthDriver(new RetryingQueryClient(placement.route()), this, this, target);
        }

        void drive(GrowthDriver driver) throws InterruptedException {
            for (int steps = 0; driver.step(); steps++) {
                assertThat(steps).isLessThan(STEPS_MAX);
                if (layout(0).phase().isWritable()) {
                    put();
                }
            }
        }

        void finish() throws InterruptedException {
            drive(driver(TARGET));
            assertThat(IntStream.range(0, TARGET).mapToObj(this::layout))
                    .allMatch(one -> one.phase() == GrowthPhase.STABLE && one.count() == TARGET);
            assertThat(keys).allMatch(key -> client.object(BUCKET, key).isPresent());
        }

        private LayoutRow layout(int partition) {
            var response = placement.route().query(new FindLayout(partition), GrowthDriver.TIMEOUT);
            return ((LayoutResponse) response).layout();
        }

        /** Returns false if the write has to wait. */
        private boolean put() {
            String key = "key-" + keys.size();
            var dataKey =
                    new WrappedKey("k", Bytes.EMPTY, Bytes.ofHex("%016x".formatted(keys.size())));
            var body = new ObjectBody.Inline(dataKey, Bytes.copyOf(new byte[16_000]), 16_000);
            var version =
                    new ObjectVersion(
                            new ObjectIdentity(new VersionId(UUID.randomUUID()), 1),
                            ObjectContent.withoutParts("e", Map.of(), body),
                            ObjectAttributes.DEFAULT);
            send(
                    Partitions.of(BUCKET, key, layout(0).count()),
                    CommitObject.withoutAnnotations(
                            newId(), BUCKET, key, version, new WriteCondition.Always()));
            return client.object(BUCKET, key).isPresent() && keys.add(key);
        }

        /** Tries to write more than a round can copy, and returns whether all was accepted. */
        boolean flood() {
            return IntStream.range(0, 250).allMatch(_ -> put());
        }

        void driveUntil(String event) throws InterruptedException {
            GrowthDriver driver = driver(TARGET);
            while (!trace.contains(event)) {
                assertThat(driver.step()).isTrue();
            }
        }

        /** Returns the steps until writes resume. */
        String endPause() throws InterruptedException {
            trace.clear();
            GrowthDriver driver = driver(TARGET);
            while (!layout(0).phase().isWritable()) {
                assertThat(driver.step()).isTrue();
            }
            IntStream.range(0, 16).forEach(_ -> assertThat(put()).isTrue());
            return String.join(" ", trace);
        }

        void send(int partition, ObjectCommand command) {
            placement.append(Topics.OBJECT_COMMANDS, partition, new byte[1], command).join();
        }

        private synchronized void record(String event) {
            if (trace.isEmpty() || !trace.getLast().equals(event)) {
                trace.add(event);
            }
        }

        @Override
        public <T> CompletableFuture<LogPosition> append(
                Topic<T> topic, int partition, byte[] key, T value) {
            repeats.add(() -> placement.append(topic, partition, key, value).join());
            try {
                faults.getOrDefault(appendCount.incrementAndGet(), () -> {}).execute();
            } catch (Throwable e) {
                throw new MetadataUnavailableException(String.valueOf(e.getMessage()), e);
            }
            record(
                    switch (value) {
                        case AdvanceGrowth advance -> advance.step().name();
                        case AdoptRows page when page.offsetBase() > 0 -> "last";
                        default -> "rows";
                    });
            return placement.append(topic, partition, key, value);
        }

        @Override
        public int partitionCount(Topic<?> topic) {
            return placement.partitionCount(topic);
        }

        @Override
        public long generation() {
            return generation;
        }

        @Override
        public void appendBarrier() {
            record("|");
        }

        @Override
        public void awaitChunkPartitions(int count) {
            record("chunks");
        }

        @Override
        public void awaitEvents() {
            record("events");
        }

        @Override
        public void requireLogSpace() {}

        @Override
        public void reportLoss(long generation, String finding) {
            record("loss");
        }
    }
}
