package io.cyxcloud.placement.model;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkComplete;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkDegraded;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkLost;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkReleased;
import io.cyxcloud.events.chunk.ChunkEvent.QuorumMissing;
import io.cyxcloud.events.chunk.ChunkEvent.QuorumSatisfied;
import io.cyxcloud.events.chunk.ChunkEvent.ShardsDraining;
import io.cyxcloud.events.chunk.ChunkLayout;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.PlacementEvent;
import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.chunk.PlacementEvent.ShardRedirected;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardCorrupt;
import io.cyxcloud.events.chunk.ShardEvent.ShardDeleted;
import io.cyxcloud.events.chunk.ShardEvent.ShardMissing;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.chunk.StreamEvent.DisksDown;
import io.cyxcloud.events.chunk.StreamEvent.ObjectWatermark;
import io.cyxcloud.events.chunk.StreamEvent.StreamReferenced;
import io.cyxcloud.events.chunk.StreamEvent.StreamReleased;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.OwnerId;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.chunk.ChunkAggregate;
import io.cyxcloud.placement.chunk.CountingScan;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.runtime.Aggregate;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.runtime.EmittedOffsets;
import io.cyxcloud.placement.runtime.FoldContext;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.runtime.FoldProcessor;
import io.cyxcloud.placement.runtime.SourceSeek;
import io.cyxcloud.placement.topology.ServedPartitions;
import io.cyxcloud.testkit.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Compares the real chunk processor with a model of shard holders and disk states. Disks fail and
 * return, and their events arrive late or twice. Shards are stored, redirected, lost, rebuilt or
 * never acknowledged. Streams are released, and the processor restarts in the middle of scans.
 *
 * <p>Whenever all input is consumed and no scan is running, the latest event of each chunk must
 * match the model, no event may have been emitted twice, and another interleaving of the logs must
 * yield the same rows. The chunk counts must equal those of a scan at any time.
 */
class DiskFailureModelTest {
    private static final RedundancyScheme SCHEME = RedundancyScheme.RS_4_2;
    private static final int DISKS = 9;
    private static final int ROUNDS = 2;
    private static final int STEPS = 1_500;
    private static final int CHECK_INTERVAL_STEPS = 100;
    private static final int CHUNKS_MAX = 3;

    /**
     * Steps of 10 ms. The quorum check usually runs before most shards of a chunk are acknowledged.
     */
    private static final int CHECK_AFTER_STEPS = 60;

    private static final int STEP_MS = 10;
    private static final GarbageLimits LIMITS =
            new GarbageLimits(
                    3_600_000, 3_600_000, CHECK_AFTER_STEPS * STEP_MS, 1_000, 3_600_000, 3_600_000);

    private static final int CHUNKS_PER_STEP_MAX = 7;

    /** Enough punctuations to scan all chunks of a round. */
    private static final int PUNCTUATIONS_MAX = 3_000;

    /** Enough punctuations to check all streams of a round. */
    private static final int PUNCTUATIONS_MIN = 4;

    /** Suppresses the many alarms logged for chunks without a quorum. */
    @BeforeAll
    static void muteLogging() {
        log().setLevel(Level.OFF);
    }

    @AfterAll
    static void restoreLogging() {
        log().setLevel(null);
    }

    private static Logger log() {
        return (Logger) LoggerFactory.getLogger(DiskFailureModelTest.class.getPackageName());
    }

    @TempDir private Path directory;
    private Random random = new Random();
    private TopicLog<PlacementEvent> placements = new TopicLog<>(Topics.PLACEMENTS, 0);
    private TopicLog<ShardEvent> shards = new TopicLog<>(Topics.SHARD_EVENTS, 0);
    private TopicLog<StreamEvent> streams = new TopicLog<>(Topics.STREAM_EVENTS, 0);
    private Map<ChunkId, Chunk> model = new HashMap<>();
    private final List<ChunkId> ids = new ArrayList<>();
    private final Map<ChunkId, List<ChunkEvent>> emitted = new HashMap<>();
    private Set<DiskId> down = Set.of();
    private Set<DiskId> draining = Set.of();
    private ServedPartitions served = new ServedPartitions();
    private final List<DiskInfo> members = new ArrayList<>();
    private final Map<ServedPartitions, CountingScan> scans = new HashMap<>();
    private long nowMs;

    /** The expected state of a chunk, independent of the order in which topics are read. */
    private static final class Chunk {
        final Set<ShardAt> assigned = new HashSet<>();
        final Set<ShardAt> stored = new HashSet<>();
        final Set<ShardAt> gone = new HashSet<>();
        final long placedMs;
        int storedMax;
        boolean released;

        Chunk(long placedMs) {
            this.placedMs = placedMs;
        }

        /** Returns the indexes of the shards that had at least one event. */
        Set<Integer> seen() {
            Set<Integer> seen = new TreeSet<>();
            stored.forEach(s -> seen.add(s.index()));
            gone.forEach(s -> seen.add(s.index()));
            return seen;
        }

        boolean isPastQuorumDeadline(long nowMs) {
            return placedMs + LIMITS.checkAfterMs() <= nowMs;
        }

        Set<Integer> available(Set<DiskId> down) {
            Set<Integer> available = new TreeSet<>();
            stored.stream()
                    .filter(s -> !down.contains(s.disk()))
                    .forEach(s -> available.add(s.index()));
            return available;
        }

        Set<Integer> missing(Set<DiskId> down, long nowMs) {
            Set<Integer> missing = new TreeSet<>();
            if (isPastQuorumDeadline(nowMs)) {
                IntStream.range(0, SCHEME.totalShards()).forEach(missing::add);
                missing.removeAll(seen());
            }
            gone.forEach(s -> missing.add(s.index()));
            stored.forEach(s -> missing.add(s.index()));
            assigned.stream()
                    .filter(s -> down.contains(s.disk()))
                    .forEach(s -> missing.add(s.index()));
            missing.removeAll(available(down));
            return missing;
        }

        /** Returns the shards that are available only on draining disks. */
        List<Integer> draining(Set<DiskId> down, Set<DiskId> draining) {
            Set<DiskId> excluded = new HashSet<>(down);
            excluded.addAll(draining);
            Set<Integer> onlyOnDraining = new TreeSet<>(available(down));
            onlyOnDraining.removeAll(available(excluded));
            return List.copyOf(onlyOnDraining);
        }

        /** Returns the expected latest health events, or an empty list if none is due. */
        List<ChunkEvent> expectedEvents(ChunkId id, Set<DiskId> down, long nowMs) {
            int available = available(down).size();
            List<Integer> missing = List.copyOf(missing(down, nowMs));
            if (storedMax < SCHEME.writeQuorum() && !isPastQuorumDeadline(nowMs)) {
                return List.of();
            }
            if (available == SCHEME.totalShards()) {
                return List.of(new ChunkComplete(id));
            }
            ChunkDegraded degraded = Given.degraded(id, missing, available);
            return available < SCHEME.readQuorum()
                    ? List.of(degraded, new ChunkLost(id, available))
                    : List.of(degraded);
        }
    }

    private record ShardAt(int index, DiskId disk) {}

    @Test
    void latestEventOfEachChunkMatchesModel() {
        long seed = Seeds.next();
        for (int round = 0; round < ROUNDS; round++) {
            random = new Random(seed + round);
            run("-Dseed=" + seed + " round " + round);
        }
    }

    @Test
    void drainedDisksDoNotStarveTheScanOfAFailedOne() {
        random = new Random(1);
        nowMs = 1_000_000;
        IntStream.rangeClosed(1, 150).forEach(this::place);
        FoldTask task = task(served);
        task.drain();

        List<DiskId> drained = List.of(disk(0), disk(1), disk(2));
        streams.append(new DisksDown(1, List.of(disk(8)), nowMs, drained, members), nowMs);

        settle(task);
    }

    private void run(String hint) {
        placements = new TopicLog<>(Topics.PLACEMENTS, 0);
        shards = new TopicLog<>(Topics.SHARD_EVENTS, 0);
        streams = new TopicLog<>(Topics.STREAM_EVENTS, 0);
        model = new HashMap<>();
        ids.clear();
        emitted.clear();
        down = Set.of();
        draining = Set.of();
        nowMs = 1_000_000;
        served = new ServedPartitions();
        FoldTask task = task(served);
        for (int step = 1; step <= STEPS; step++) {
            nowMs += STEP_MS;
            applyRandomAction(step);
            if (random.nextInt(20) == 0 || step % CHECK_INTERVAL_STEPS == 0) {
                streams.append(new ObjectWatermark(0, 1, nowMs), nowMs);
            }
            for (int i = 0; i < 3; i++) {
                var _ = task.processNext(random.nextInt(3));
            }
            if (random.nextInt(10) == 0) {
                task.punctuate(nowMs);
            }
            if (random.nextInt(60) == 0) {
                collectEvents(task, hint);
                task.restart();
            }
            if (step % 25 == 0) {
                requireNonNull(scans.get(served)).check(hint + " step " + step);
            }
            if (step % CHECK_INTERVAL_STEPS == 0) {
                settle(task);
                collectEvents(task, hint + " step " + step);
                check(hint + " step " + step);
                FoldTask replay = task(new ServedPartitions());
                settle(replay);
                assertThat(replay.rows("ctqghdnu").equals(task.rows("ctqghdnu")))
                        .as(hint + " step " + step)
                        .isTrue();
            }
        }
    }

    private FoldTask task(ServedPartitions here) {
        FoldLimits limits = new FoldLimits(MembershipLimits.DEFAULT, LIMITS, 1, 1, _ -> {});
        Function<FoldContext, Aggregate<?>> withShortSteps =
                context ->
                        new ChunkAggregate(
                                context,
                                limits,
                                CHUNKS_PER_STEP_MAX,
                                here::isStarting,
                                status -> {
                                    scans.put(here, new CountingScan(context.rows(), status));
                                    return here.openChunks(0, context.rows(), status);
                                });
        return new FoldTask(
                directory,
                () ->
                        FoldProcessor.live(
                                AggregateKind.CHUNKS,
                                withShortSteps,
                                here.evidence(),
                                SourceSeek.UNSUPPORTED,
                                EmittedOffsets.NONE),
                AggregateKind.CHUNKS,
                0,
                List.of(placements, shards, streams));
    }

    private void settle(FoldTask task) {
        task.drain();
        for (int i = 0; i < PUNCTUATIONS_MIN; i++) {
            task.punctuate(nowMs);
        }
        for (int i = 0; i < PUNCTUATIONS_MAX && !task.rows("w").isEmpty(); i++) {
            task.punctuate(nowMs);
        }
        assertThat(task.rows("w")).isEmpty();
    }

    private void collectEvents(FoldTask task, String hint) {
        for (ChunkEvent original : task.take(Topics.CHUNK_EVENTS)) {
            ChunkEvent event = withoutLayout(original);
            List<ChunkEvent> before =
                    emitted.computeIfAbsent(event.chunk(), _ -> new ArrayList<>());
            // may repeat if the placement arrived after the first alarm
            boolean alarm = event instanceof QuorumMissing;
            assertThat(alarm || before.isEmpty() || !before.getLast().equals(event))
                    .as("%s: %s twice", hint, event)
                    .isTrue();
            before.add(event);
        }
    }

    /** Strips the chunk layout, whose holders differ from event to event. */
    private static ChunkEvent withoutLayout(ChunkEvent event) {
        return switch (event) {
            case ChunkDegraded degraded -> Given.withoutLayout(degraded);
            case ShardsDraining drainEvent ->
                    new ShardsDraining(
                            drainEvent.chunk(),
                            drainEvent.draining(),
                            drainEvent.availableCount(),
                            new ChunkLayout("", SCHEME, 0, List.of()));
            case ChunkComplete _,
                    ChunkLost _,
                    QuorumSatisfied _,
                    QuorumMissing _,
                    ChunkReleased _ ->
                    event;
        };
    }

    private void check(String hint) {
        requireNonNull(scans.get(served)).check(hint);
        model.forEach((id, chunk) -> {
            List<ChunkEvent> all = emitted.getOrDefault(id, List.of());
            List<ChunkEvent> last = latestHealthEvents(all);
            if (chunk.released) {
                assertThat(all.stream().filter(ChunkReleased.class::isInstance))
                        .as(hint)
                        .hasSizeLessThanOrEqualTo(1);
                return;
            }
            List<ChunkEvent> expected = chunk.expectedEvents(id, down, nowMs);
            boolean writesInFlight =
                    expected.size() == 1
                            && expected.getFirst() instanceof ChunkDegraded degraded
                            && degraded.missing().isEmpty();
            if (writesInFlight) { // Emitted at most once, and in-flight shards are not counted.
                assertThat(last.isEmpty() || isNothingMissing(last)).as(hint).isTrue();
            } else {
                assertThat(last).as(hint).isEqualTo(expected);
                assertThat(latestDrainingShards(all))
                        .as(hint)
                        .isEqualTo(expected.isEmpty() ? List.of() : chunk.draining(down, draining));
            }
            List<ChunkLocation> locations = served.chunk(0).chunks(id.stream(), id.index(), 1);
            if (!locations.isEmpty()) {
                assertThat(locations.getFirst().health().draining())
                        .as(hint)
                        .isEqualTo(chunk.draining(down, draining));
                assertThat(locations.getFirst().health().availableCount())
                        .as(hint)
                        .isEqualTo(chunk.available(down).size());
            }
        });
    }

    private static boolean isNothingMissing(List<ChunkEvent> last) {
        return last.getFirst() instanceof ChunkDegraded degraded && degraded.missing().isEmpty();
    }

    /** Returns the events that define a consumer's current view of the chunk's health. */
    private static List<ChunkEvent> latestHealthEvents(List<ChunkEvent> all) {
        List<ChunkEvent> last = new ArrayList<>();
        for (ChunkEvent event : all) {
            switch (event) {
                case ChunkComplete _, ChunkDegraded _ -> {
                    last.clear();
                    last.add(event);
                }
                case ChunkLost _ -> last.add(event);
                case QuorumSatisfied _, QuorumMissing _, ChunkReleased _, ShardsDraining _ -> {}
            }
        }
        return last;
    }

    /** Returns the shards that a consumer currently expects to move. */
    private static List<Integer> latestDrainingShards(List<ChunkEvent> all) {
        List<Integer> last = List.of();
        for (ChunkEvent event : all) {
            last =
                    switch (event) {
                        case ShardsDraining drainEvent -> drainEvent.draining();
                        case ChunkComplete _, ChunkDegraded _ -> List.of();
                        case ChunkLost _, QuorumSatisfied _, QuorumMissing _, ChunkReleased _ ->
                                last;
                    };
        }
        return last;
    }

    private void applyRandomAction(int step) {
        switch (random.nextInt(20)) {
            case 0, 1 -> place(step);
            case 2 -> redirect();
            case 3, 4 -> lose();
            case 5 -> changeDisks(step);
            case 6 -> release(step);
            case 7 -> redeliverOldDisksDown();
            default -> {
                for (int i = 0; i < 4; i++) {
                    store();
                }
            }
        }
    }

    private static DiskId disk(int number) {
        return new DiskId("n" + number);
    }

    private void place(int step) {
        List<Integer> order = new ArrayList<>(IntStream.range(0, DISKS).boxed().toList());
        StreamId stream = new StreamId(Given.id(step));
        int count = 1 + random.nextInt(CHUNKS_MAX);
        for (int index = 0; index < count; index++) {
            Collections.shuffle(order, random);
            ChunkId chunk = new ChunkId(stream, index);
            List<DiskId> disks =
                    order.subList(0, SCHEME.totalShards()).stream()
                            .map(DiskFailureModelTest::disk)
                            .toList();
            placements.append(
                    new ChunkPlaced(
                            chunk, "COMPACT", SCHEME, 1, 400, 100, disks, nowMs, nowMs, List.of()),
                    nowMs);
            Chunk known = new Chunk(nowMs);
            for (int i = 0; i < disks.size(); i++) {
                known.assigned.add(new ShardAt(i, disks.get(i)));
            }
            model.put(chunk, known);
            ids.add(chunk);
        }
        streams.append(
                new StreamReferenced(
                        stream, new OwnerId(Given.id(1)), count, 0, step, nowMs, null, null),
                nowMs);
    }

    /** Picks a random chunk, preferring unreleased ones. */
    private ChunkId anyChunk() {
        ChunkId found = new ChunkId(new StreamId(Given.id(0)), 0);
        for (int i = 0; i < 5 && !ids.isEmpty(); i++) {
            found = ids.get(random.nextInt(ids.size()));
            if (!requireNonNull(model.get(found)).released) {
                return found;
            }
        }
        return found;
    }

    private void redirect() {
        ChunkId id = anyChunk();
        Chunk chunk = model.get(id);
        if (chunk == null || chunk.released || chunk.assigned.isEmpty()) {
            return;
        }
        ShardAt from = List.copyOf(new ArrayList<>(chunk.assigned)).getFirst();
        ShardAt to = new ShardAt(from.index(), disk(random.nextInt(DISKS)));
        placements.append(
                new ShardRedirected(new ShardId(id, from.index()), from.disk(), to.disk(), nowMs),
                nowMs);
        chunk.assigned.remove(from);
        chunk.assigned.add(to);
    }

    /** Acknowledges a shard, usually on its assigned disk and sometimes as a rebuild elsewhere. */
    private void store() {
        ChunkId id = anyChunk();
        Chunk chunk = model.get(id);
        if (chunk == null || chunk.released) {
            return;
        }
        int index = random.nextInt(SCHEME.totalShards());
        ShardAt at =
                chunk.assigned.stream()
                        .filter(s -> s.index() == index && random.nextInt(10) > 0)
                        .findFirst()
                        .orElse(new ShardAt(index, disk(random.nextInt(DISKS))));
        shards.append(
                new ShardStored(new ShardId(id, index), at.disk(), 100, Bytes.EMPTY, nowMs), nowMs);
        chunk.stored.add(at);
        chunk.gone.remove(at);
        long count = chunk.stored.stream().map(ShardAt::index).distinct().count();
        chunk.storedMax = Math.max(chunk.storedMax, (int) count);
    }

    private void lose() {
        ChunkId id = anyChunk();
        Chunk chunk = model.get(id);
        if (chunk == null || chunk.released || chunk.stored.isEmpty()) {
            return;
        }
        ShardAt at = chunk.stored.iterator().next();
        ShardId shard = new ShardId(id, at.index());
        shards.append(
                switch (random.nextInt(3)) {
                    case 0 -> new ShardMissing(shard, at.disk(), "r", nowMs);
                    case 1 -> new ShardCorrupt(shard, at.disk(), "r", "d", nowMs);
                    default -> new ShardDeleted(shard, at.disk(), nowMs);
                },
                nowMs);
        chunk.stored.remove(at);
        chunk.gone.add(at);
    }

    private void changeDisks(int step) {
        Set<DiskId> now = new TreeSet<>(down);
        for (int i = 0; i <= random.nextInt(2); i++) {
            DiskId disk = disk(random.nextInt(DISKS));
            if (!now.remove(disk)) {
                now.add(disk);
            }
        }
        down = Set.copyOf(now);
        Set<DiskId> nextDraining = new TreeSet<>(draining);
        DiskId other = disk(random.nextInt(DISKS));
        if (!nextDraining.remove(other)) {
            nextDraining.add(other);
        }
        draining = Set.copyOf(nextDraining);
        DiskId moved = disk(random.nextInt(DISKS));
        members.removeIf(member -> member.id().equals(moved));
        members.add(ChunkCountsTest.inRack(moved, "r" + random.nextInt(DISKS)));
        streams.append(
                new DisksDown(step, List.copyOf(now), nowMs, List.copyOf(nextDraining), members),
                nowMs);
    }

    private void redeliverOldDisksDown() {
        List<TopicLog.Entry> disksDownEvents =
                streams.entries.stream()
                        .filter(e -> streams.codec.decode(e.value()) instanceof DisksDown)
                        .toList();
        if (!disksDownEvents.isEmpty()) {
            streams.entries.add(disksDownEvents.get(random.nextInt(disksDownEvents.size())));
        }
    }

    private void release(int step) {
        ChunkId id = anyChunk();
        if (!model.containsKey(id) || random.nextInt(3) > 0) {
            return;
        }
        long longAgo = Math.max(1, nowMs - LIMITS.historyWindowMs());
        streams.append(
                new StreamReleased(
                        id.stream(), new OwnerId(Given.id(1)), 0, step, longAgo, false, 0, null),
                nowMs);
        model.forEach((other, chunk) -> {
            if (other.stream().equals(id.stream())) {
                chunk.released = true;
            }
        });
    }
}
