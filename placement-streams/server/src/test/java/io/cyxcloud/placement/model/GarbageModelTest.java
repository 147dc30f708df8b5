package io.cyxcloud.placement.model;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.cyxcloud.events.chunk.PlacementEvent;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardDeleted;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.chunk.StreamEvent.DisksDown;
import io.cyxcloud.events.chunk.StreamEvent.ObjectWatermark;
import io.cyxcloud.events.disk.DiskCommand;
import io.cyxcloud.events.disk.DiskCommand.DeleteShards;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.AdvancePurge;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.IdleTick;
import io.cyxcloud.events.object.ObjectCommand.ProposeSettings;
import io.cyxcloud.events.object.ObjectCommand.TrimHistory;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.CopyLease;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.FoldSettings;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.StreamSlice;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.chunk.CountingScan;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import io.cyxcloud.placement.object.ObjectView;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.topology.ServedPartitions;
import io.cyxcloud.testkit.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Model test of garbage collection, with the real processors of three object partitions and one
 * chunk partition. Each reads its topics at its own speed, and an outage is simulated by not
 * scheduling a task. Writers are slow, give up or commit too late. Disks drop commands, fail,
 * return and acknowledge late, and one has a wrong clock. Copies look up their source in a fold
 * that may lag, and race with deletes, purges, trims, purge steps and changes of the window.
 *
 * <p>For every delete command, no commit in any log (folded or not) may reference the stream now or
 * within the history window. At the end only referenced streams remain, and another interleaving of
 * the same topics yields the same rows.
 */
class GarbageModelTest {
    private static final int OBJECT_PARTITIONS = 3;
    private static final long LEASE_MS = 20_000;
    private static final long HORIZON_MS = 15_000;
    private static final int ROUNDS = 4;
    private static final int STEPS = 800;

    /**
     * Steps of 2 s that cover the lease, the history window, several delete retries and tombstone
     * retention.
     */
    private static final int ENDING_STEPS = 200;

    private static final GarbageLimits LIMITS = GarbageLimits.of(HORIZON_MS, 3 * LEASE_MS);
    private static final FoldLimits FOLDS =
            new FoldLimits(MembershipLimits.DEFAULT, LIMITS, OBJECT_PARTITIONS, 1, _ -> {});

    /** Suppresses the many alarms that this test logs. */
    @BeforeAll
    static void muteLogging() {
        log().setLevel(Level.OFF);
    }

    @AfterAll
    static void restoreLogging() {
        log().setLevel(null);
    }

    private static Logger log() {
        return (Logger) LoggerFactory.getLogger(GarbageModelTest.class.getPackageName());
    }

    @TempDir private Path directory;
    private long seed;
    private Random random = new Random();

    /** The state implied by the logs, whether or not they have been folded yet. */
    private static final class Model {
        /** A version that left a key, and that the history may still have. */
        record Removed(String key, StreamId stream, long atMs) {}

        final Map<String, StreamId> current = new HashMap<>();
        final List<Removed> history = new ArrayList<>();
        final Set<StreamId> deleted = new HashSet<>();
        final long[] fenceMs = new long[OBJECT_PARTITIONS];
        final long[] windowMs = {HORIZON_MS, HORIZON_MS, HORIZON_MS};

        void setWindow(int partition, long toMs, long nowMs) {
            if (toMs != windowMs[partition]) {
                trim(partition, nowMs - windowMs[partition]);
                windowMs[partition] = toMs;
                fenceMs[partition] = nowMs;
            }
        }

        void trim(int partition, long beforeMs) {
            history.removeIf(one -> one.atMs() <= beforeMs && partition(one.key()) == partition);
        }

        void replace(String key, @Nullable StreamId now, long timeMs) {
            StreamId before = now == null ? current.remove(key) : current.put(key, now);
            if (before != null) {
                history.add(new Removed(key, before, timeMs));
            }
        }

        void purge(String key) {
            current.remove(key);
            history.removeIf(one -> one.key().equals(key));
        }

        void assertDeletable(StreamId stream, long nowMs, String hint) {
            assertThat(current.values()).as(hint + ": live").doesNotContain(stream);
            assertThat(history)
                    .as(hint + ": within the horizon")
                    .noneMatch(one ->
                            one.stream().equals(stream)
                                    && nowMs < one.atMs() + windowMs[partition(one.key())]);
            deleted.add(stream);
        }
    }

    /** A copy whose source was looked up. */
    private record Copy(StreamManifest stream, CopyLease lease, String key, long commitAtMs) {}

    private record Write(StreamId stream, long leaseEndMs, String key, long commitAtMs) {}

    @Test
    void deletesAllGarbageAndNoReferencedStream() {
        seed = Seeds.next();
        for (int round = 0; round < ROUNDS; round++) {
            random = new Random(seed + round);
            run(round);
        }
    }

    private void run(int round) {
        List<TopicLog<ObjectCommand>> commands = new ArrayList<>();
        List<FoldTask> objects = new ArrayList<>();
        ServedPartitions served = new ServedPartitions();
        for (int p = 0; p < OBJECT_PARTITIONS; p++) {
            TopicLog<ObjectCommand> log = new TopicLog<>(Topics.OBJECT_COMMANDS, p);
            commands.add(log);
            objects.add(
                    FoldTask.of(directory, AggregateKind.OBJECTS, served, FOLDS, p, List.of(log)));
        }
        TopicLog<PlacementEvent> placements = new TopicLog<>(Topics.PLACEMENTS, 0);
        TopicLog<ShardEvent> shards = new TopicLog<>(Topics.SHARD_EVENTS, 0);
        TopicLog<StreamEvent> streams = new TopicLog<>(Topics.STREAM_EVENTS, 0);
        List<TopicLog<?>> inputs = List.of(placements, shards, streams);
        FoldTask chunks = chunkTask(inputs);
        Model truth = new Model();
        List<Write> open = new ArrayList<>();
        List<Copy> copies = new ArrayList<>();
        List<ShardEvent> late = new ArrayList<>();
        long nowMs = 1_000_000;
        int number = 0;
        int[] down = new int[OBJECT_PARTITIONS];
        int quietStep = STEPS;
        for (int step = 0; step < quietStep + ENDING_STEPS; step++) {
            String hint = "-Dseed=" + seed + " round " + round + " step " + step;
            boolean ending = step >= STEPS;
            nowMs += ending ? 2_000 : random.nextInt(400);
            if (!ending && random.nextInt(3) == 0) {
                open.add(beginWrite(++number, nowMs, placements, shards, late));
            }
            for (Write write : List.copyOf(open)) {
                if (write.commitAtMs() <= nowMs) {
                    open.remove(write);
                    if (!ending) {
                        commit(write, nowMs, commands, truth);
                    }
                }
            }
            if (!ending) {
                copyAndPurge(step, nowMs, served, copies, commands, truth, hint);
            }
            if (!ending && random.nextInt(12) == 0) {
                String key = "k" + random.nextInt(20);
                commands.get(partition(key))
                        .append(
                                new DeleteObject(
                                        Given.command(step),
                                        Given.BUCKET,
                                        key,
                                        new Always(),
                                        nowMs,
                                        null,
                                        false),
                                nowMs);
                truth.replace(key, null, nowMs);
            }
            if (!ending && random.nextInt(60) == 0) {
                int p = random.nextInt(OBJECT_PARTITIONS);
                long keepMs = random.nextBoolean() ? 0 : random.nextLong(HORIZON_MS);
                commands.get(p).append(new TrimHistory(Given.command(step), keepMs, "test"), nowMs);
                truth.trim(p, nowMs - keepMs);
                truth.fenceMs[p] = nowMs;
            }
            if (!ending && random.nextInt(30) == 0) {
                int p = random.nextInt(OBJECT_PARTITIONS);
                var settings =
                        new FoldSettings(
                                random.nextInt(3) > 0 ? 2_000 : 2 * HORIZON_MS, 3 * LEASE_MS);
                commands.get(p)
                        .append(
                                new ProposeSettings(Given.command(step), "a", settings, List.of()),
                                nowMs);
                truth.setWindow(p, settings.historyWindowMs(), nowMs);
            }
            if (ending || random.nextInt(6) == 0) {
                for (TopicLog<ObjectCommand> log : commands) {
                    log.append(new IdleTick(Given.command(step)), nowMs);
                }
            }
            if (ending ? step == STEPS : random.nextInt(40) == 0) {
                Set<DiskId> silent = new TreeSet<>(StreamWrites.DISKS);
                silent.removeIf(_ -> random.nextInt(3) > 0);
                streams.append(
                        new DisksDown(step + 1, List.copyOf(silent), nowMs, List.of(), List.of()),
                        nowMs);
            }
            if (!late.isEmpty() && random.nextInt(8) == 0) {
                shards.append(late.removeFirst(), nowMs);
                quietStep = Math.max(STEPS, step); // it may bring a forgotten stream back
            }
            long at = nowMs;
            for (int p = 0; p < OBJECT_PARTITIONS; p++) {
                down[p] = !ending && random.nextInt(200) == 0 ? 250 : down[p] - 1;
                for (int i = 0; (ending || down[p] < 0) && i < 4; i++) {
                    var _ = objects.get(p).processNext(0);
                }
                objects.get(p)
                        .take(Topics.STREAM_EVENTS)
                        .forEach(event -> streams.append(event, at));
            }
            chunks.setClock(nowMs);
            for (int i = 0; i < 12; i++) {
                var _ = chunks.processNext(random.nextInt(3));
            }
            if (ending) {
                chunks.drain();
            }
            if (ending || random.nextInt(4) == 0) {
                chunks.punctuate(nowMs);
            }
            executeDeletes(chunks, truth, shards, nowMs, ending ? 0 : 4, hint);
        }
        String hint = "-Dseed=" + seed + " round " + round;
        chunks.drain();
        Map<String, String> rows = chunks.rows("ctqhwCEFGdn");
        Set<StreamId> live = new HashSet<>(truth.current.values());
        assertThat(rows.keySet().stream().filter(k -> k.charAt(0) == 't').count())
                .as(hint)
                .isEqualTo(live.size());
        assertThat(rows.keySet().stream().filter(k -> k.charAt(0) == 'c').count())
                .as(hint)
                .isEqualTo(live.size());
        assertThat(CountingScan.countedChunks(new Rows(chunks.store)))
                .as(hint)
                .isEqualTo(live.size());
        assertThat(chunks.rows("FG")).as(hint + ": removed copies").isEmpty();
        assertThat(replayInAnotherOrder(inputs, nowMs)).as(hint).isEqualTo(rows);
    }

    /** Starts a copy, often removes its source before it is committed, and commits those due. */
    private void copyAndPurge(
            int step,
            long nowMs,
            ServedPartitions served,
            List<Copy> copies,
            List<TopicLog<ObjectCommand>> commands,
            Model truth,
            String hint) {
        String key = "k" + random.nextInt(20);
        ObjectView.Lookup found = served.object(partition(key)).lookUp(Given.BUCKET, key, null);
        if (random.nextInt(3) == 0 && found.version() instanceof ObjectRow row) {
            CopyLease lease = requireNonNull(found.copyLease());
            StreamManifest source = ((Streamed) row.version().body()).streams().getFirst();
            copies.add(
                    new Copy(
                            source.withLease(lease.endMs())
                                    .withSlice(
                                            new StreamSlice(step + 1, lease.readMs(), 1, 3, false)),
                            lease,
                            "k" + random.nextInt(20),
                            nowMs
                                    + random.nextLong(
                                            random.nextInt(4) == 0 ? 2 * HORIZON_MS : 1_000)));
            if (random.nextInt(3) == 0) {
                commands.get(partition(key))
                        .append(Given.purge(Given.command(step), Given.BUCKET, key, null), nowMs);
                truth.purge(key);
            }
        }
        for (int p = 0; p < OBJECT_PARTITIONS; p++) {
            if (random.nextInt(15) == 0) {
                commands.get(p).append(new AdvancePurge(Given.command(step), 0, -1), nowMs);
                truth.fenceMs[p] = nowMs;
            }
        }
        for (Copy copy : List.copyOf(copies)) {
            if (copy.commitAtMs() <= nowMs) {
                copies.remove(copy);
                commit(copy, nowMs, commands, truth, hint);
            }
        }
    }

    private static void commit(
            Copy copy,
            long nowMs,
            List<TopicLog<ObjectCommand>> commands,
            Model truth,
            String hint) {
        int partition = partition(copy.key());
        long id = 2_000_000 + copy.stream().copyId();
        ObjectVersion version = StreamWrites.version(Given.id(id), copy.stream(), nowMs);
        commands.get(partition)
                .append(
                        CommitObject.withoutAnnotations(
                                Given.command(id), Given.BUCKET, copy.key(), version, new Always()),
                        nowMs);
        if (nowMs <= copy.lease().endMs()
                && nowMs < copy.lease().readMs() + truth.windowMs[partition]
                && copy.lease().readMs() > truth.fenceMs[partition]) {
            assertThat(truth.deleted)
                    .as(hint + ": copied after its deletion")
                    .doesNotContain(copy.stream().stream());
            truth.replace(copy.key(), copy.stream().stream(), nowMs);
        }
    }

    private FoldTask chunkTask(List<TopicLog<?>> inputs) {
        return FoldTask.of(
                directory, AggregateKind.CHUNKS, new ServedPartitions(), FOLDS, 0, inputs);
    }

    private static int partition(String key) {
        return RecordKeys.partition(RecordKeys.ofObject(Given.BUCKET, key), OBJECT_PARTITIONS);
    }

    private Write beginWrite(
            int number,
            long nowMs,
            TopicLog<PlacementEvent> placements,
            TopicLog<ShardEvent> shards,
            List<ShardEvent> late) {
        StreamId stream = new StreamId(Given.id(1_000_000L + number));

        long leaseEndMs = nowMs + LEASE_MS;
        // Otherwise the writer was killed before it published the placement.
        boolean placed = random.nextInt(10) > 0;
        if (placed) {
            placements.append(StreamWrites.placed(stream, nowMs, leaseEndMs), nowMs);
        }
        for (int i = 0; i < StreamWrites.DISKS.size(); i++) {
            // The first disk's clock is stuck at zero.
            ShardStored stored = StreamWrites.stored(stream, i, i == 0 ? 0 : nowMs);
            if (i == 5 && random.nextInt(4) == 0) {
                late.add(stored);
            } else {
                shards.append(stored, nowMs);
            }
        }
        long commitAtMs =
                placed && random.nextInt(4) > 0
                        ? nowMs + random.nextLong(2 * LEASE_MS)
                        : Long.MAX_VALUE;
        return new Write(stream, leaseEndMs, "k" + random.nextInt(20), commitAtMs);
    }

    private static void commit(
            Write write, long nowMs, List<TopicLog<ObjectCommand>> commands, Model truth) {
        StreamManifest stream =
                new StreamManifest(
                        write.stream(),
                        5,
                        1,
                        5,
                        Given.stream(1, 5).key(),
                        5,
                        write.leaseEndMs(),
                        null);
        ObjectVersion version = StreamWrites.version(write.stream().value(), stream, nowMs);
        commands.get(partition(write.key()))
                .append(
                        CommitObject.withoutAnnotations(
                                Given.command(write.stream().value().getLeastSignificantBits()),
                                Given.BUCKET,
                                write.key(),
                                version,
                                new Always()),
                        nowMs);
        if (nowMs <= write.leaseEndMs()) {
            truth.replace(write.key(), write.stream(), nowMs);
        }
    }

    /** Simulates disks that either execute a delete command or never receive it. */
    private void executeDeletes(
            FoldTask chunks,
            Model truth,
            TopicLog<ShardEvent> shards,
            long nowMs,
            int dropOneIn,
            String hint) {
        for (DiskCommand command : chunks.take(Topics.DISK_COMMANDS)) {
            DeleteShards delete = (DeleteShards) command;
            boolean lost = dropOneIn > 0 && random.nextInt(dropOneIn) == 0;
            for (ShardId shard : delete.shards()) {
                truth.assertDeletable(shard.chunk().stream(), nowMs, hint);
                if (!lost) {
                    shards.append(new ShardDeleted(shard, delete.disk(), nowMs), nowMs);
                }
            }
        }
    }

    /** Folds another interleaving of the same topics into a fresh store and returns its rows. */
    private Map<String, String> replayInAnotherOrder(List<TopicLog<?>> inputs, long endMs) {
        TopicLog<ShardEvent> shards = new TopicLog<>(Topics.SHARD_EVENTS, 0);
        shards.copy(inputs.get(1));
        TopicLog<StreamEvent> streams = new TopicLog<>(Topics.STREAM_EVENTS, 0);
        streams.copy(inputs.get(2));
        FoldTask chunks = chunkTask(List.of(inputs.getFirst(), shards, streams));
        long nowMs = endMs;
        for (int step = 0; step < ENDING_STEPS; step++) {
            chunks.setClock(nowMs);
            for (int i = 0; i < 60; i++) {
                var _ = chunks.processNext(random.nextInt(3));
            }
            if (step > ENDING_STEPS / 3) {
                chunks.drain();
            }
            chunks.punctuate(nowMs);
            executeDeletes(chunks, new Model(), shards, nowMs, 0, "again");
            nowMs += 2_000;
            for (int p = 0; p < OBJECT_PARTITIONS; p++) {
                streams.append(new ObjectWatermark(p, OBJECT_PARTITIONS, nowMs), nowMs);
            }
        }
        chunks.drain();
        Map<String, String> rows = chunks.rows("ctqhwCEFGdn");
        chunks.punctuate(nowMs);
        chunks.punctuate(nowMs);
        assertThat(chunks.scheduled())
                .as("no punctuator is scheduled when there is no work")
                .isEmpty();
        return rows;
    }
}
