package io.cyxcloud.repair.core;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkReleased;
import io.cyxcloud.events.chunk.ChunkLayout;
import io.cyxcloud.events.chunk.PlacementEvent.ShardMoveRequested;
import io.cyxcloud.events.chunk.ShardEvent.ShardRetired;
import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.repair.RepairEvent;
import io.cyxcloud.events.repair.RepairEvent.RepairCancelled;
import io.cyxcloud.events.repair.RepairEvent.RepairFailed;
import io.cyxcloud.events.repair.RepairEvent.ShardRelocated;
import io.cyxcloud.events.repair.ShardTarget;
import io.cyxcloud.events.value.AdminState;
import io.cyxcloud.events.value.AdminStateKind;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.chunk.core.ChunkFold;
import io.cyxcloud.placement.chunk.core.ChunkTransition;
import io.cyxcloud.placement.chunk.core.UnavailableDisks;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.ChunkShape;
import io.cyxcloud.repair.core.RepairDecision.Idle;
import io.cyxcloud.repair.core.RepairDecision.Send;
import io.cyxcloud.repair.core.RepairDecision.Wait;
import io.cyxcloud.repair.core.RepairScenario.Step;
import io.cyxcloud.repair.core.pace.BackgroundThrottle;
import io.cyxcloud.repair.row.RepairRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a repair scenario on production code. Disk and shard changes become chunk events, the fold
 * turns them into a row, and {@code expect} calls the decider. Every command is also checked
 * against the placement rules.
 */
final class RepairScenarioRunner {
    /** Small enough for scenarios to exhaust. */
    private static final RepairBudget BUDGET =
            new RepairBudget(16, 4, 256L << 20, 64L << 20, 128L << 20);

    private static final ChunkId CHUNK = new ChunkId(new StreamId(new UUID(7, 9)), 0);
    private static final int CHUNK_BYTES = 1 << 20;
    private static final long START_MS = 1_000_000;
    private static final RepairLimits LIMITS = RepairLimits.DEFAULT;

    private final RepairDecider decider = new RepairDecider(LIMITS);
    private BackgroundThrottle throttle = BackgroundThrottle.FULL;
    private final RepairLoad load = new RepairLoad(BUDGET, () -> throttle);
    private final TaskRepairLoad share = new TaskRepairLoad(load);
    private final Map<DiskId, DiskInfo> disks = new TreeMap<>();
    private StorageClass rules = StorageClass.STANDARD;
    private ChunkRow chunk = ChunkRow.EMPTY;
    private @Nullable RepairRow row;
    private long nowMs = START_MS;
    private long epoch;
    private int busyCount;

    void run(RepairScenario scenario) {
        for (Step step : scenario.steps()) {
            try {
                runStep(step);
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError(
                        "%s, line %d, %s: %s"
                                .formatted(
                                        scenario.file(), step.line(), step.verb(), e.getMessage()),
                        e);
            }
        }
    }

    private void runStep(Step step) {
        switch (step.verb()) {
            case "cluster" -> cluster(step.word(0));
            case "class" -> rules = named(step.word(0));
            case "region" -> rules = rules.within(step.words()); // region dc1 dc2
            case "shards" -> place(step.words());
            case "fail" -> setHealth(step.words(), DiskHealth.FAILED);
            case "return" -> setHealth(step.words(), DiskHealth.HEALTHY);
            case "suspect" -> setHealth(step.words(), DiskHealth.SUSPECTED);
            case "degrade" -> setHealth(step.words(), DiskHealth.DEGRADED);
            case "drain" -> setHealth(step.words(), DiskHealth.DRAINING);
            case "replace" -> replace(step); // replace 1-1 by 1-5
            case "offline" -> setHealth(step.words(), DiskHealth.OFFLINE);
            case "add" -> step.words().forEach(this::add);
            case "lose" -> hold(step, ShardState.GONE); // lose 3 on 1-1: missing or corrupt there
            case "store" -> hold(step, ShardState.STORED);
            case "move" -> move(step); // move 0 from 1-1 to 3-4: a move order
            case "retire" -> retire(step);
            case "unseen" -> hold(step, ShardState.NOT_SEEN); // the shard's push was rejected
            case "at" -> nowMs = START_MS + RepairScenario.timeMs(step.word(0));
            case "done" -> done(step);
            case "failed" -> step.words().forEach(index -> outcome(index, "failed"));
            case "maintain" -> setHealth(step.words(), DiskHealth.MAINTENANCE);
            case "cancelled" -> step.words().forEach(index -> outcome(index, "cancelled"));
            case "release" -> row = RepairFold.apply(row, new ChunkReleased(CHUNK), nowMs, nowMs);
            case "busy" -> busy(step); // busy 16, or busy 4 on 3-4: other chunks' repairs
            case "link" -> link(step); // link 120 to 3-4: MiB in flight to that disk's datacenter
            case "pace" -> // pace 25, or pace 25 on 3-4: percent of the budget
                    throttle = parseThrottle(Integer.parseInt(step.word(0)) / 100.0, step.words());
            case "waiting" -> // another task's chunk is waiting for budget
                    new TaskRepairLoad(load).setBlocked(Urgency.valueOf(step.word(0)));
            case "expect" -> expect(step);
            default -> throw new IllegalArgumentException("unknown verb");
        }
    }

    private void cluster(String shape) {
        String[] counts = shape.split(",", -1);
        if (shape.contains("x")) {
            String[] both = shape.split("x", 2);
            counts = new String[Integer.parseInt(both[0])];
            Arrays.fill(counts, both[1]);
        }
        for (int datacenter = 1; datacenter <= counts.length; datacenter++) {
            for (int disk = 1; disk <= Integer.parseInt(counts[datacenter - 1]); disk++) {
                add(datacenter + "-" + disk);
            }
        }
    }

    private void add(String name) {
        String[] parts = name.split("-", 2);
        String rack = Integer.parseInt(parts[1]) % 2 == 1 ? "r1" : "r2";
        DiskId id = new DiskId(name);
        disks.put(
                id,
                new DiskInfo(
                        id,
                        new DiskLocation("dc" + parts[0], rack),
                        new DiskEndpoint("localhost", 1),
                        1L << 40,
                        DiskHealth.HEALTHY));
        epoch++;
    }

    private void setHealth(List<String> names, DiskHealth health) {
        ChunkRow before = placed();
        for (String name : names) {
            for (DiskId id : matching(name)) {
                DiskInfo disk = requireNonNull(disks.get(id));
                disks.put(
                        id,
                        new DiskInfo(
                                id,
                                disk.location(),
                                disk.endpoint(),
                                disk.capacityBytes(),
                                health,
                                order(disk, health)));
            }
        }
        epoch++;
        emitChunkEvents(before, before);
    }

    private void replace(Step step) {
        ChunkRow before = placed();
        DiskId id = new DiskId(step.word(0));
        DiskInfo disk = requireNonNull(disks.get(id));
        DiskId successor = new DiskId(step.word(2));
        disks.put(
                id,
                new DiskInfo(
                        id,
                        disk.location(),
                        disk.endpoint(),
                        disk.capacityBytes(),
                        disk.health() == DiskHealth.FAILED
                                ? DiskHealth.FAILED
                                : DiskHealth.DRAINING,
                        new AdminState(AdminStateKind.DRAIN, 1, START_MS, 0, successor)));
        epoch++;
        emitChunkEvents(before, before);
    }

    /** Returns the admin state for a health. A draining disk that fails keeps draining. */
    private static @Nullable AdminState order(DiskInfo disk, DiskHealth health) {
        return switch (health) {
            case DRAINING -> new AdminState(AdminStateKind.DRAIN, 1, START_MS, 0);
            case FAILED, SUSPECTED, DEGRADED -> disk.adminState();
            case HEALTHY, OFFLINE, MAINTENANCE -> null;
        };
    }

    /** Returns the disks that match a pattern. {@code 2-*} matches all of datacenter 2. */
    private List<DiskId> matching(String name) {
        List<DiskId> found = disks.keySet().stream().filter(id -> isNamed(id, name)).toList();
        assertThat(found).as(name).isNotEmpty();
        return found;
    }

    private static boolean isNamed(DiskId id, String pattern) {
        return Stream.of(pattern.split("\\|", -1))
                .anyMatch(one ->
                        one.equals("*")
                                || one.equals(id.value())
                                || (one.endsWith("-*")
                                        && id.value()
                                                .startsWith(one.substring(0, one.length() - 1))));
    }

    private static StorageClass named(String name) {
        return StorageClass.ALL.stream()
                .filter(known -> known.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private ChunkRow placed() {
        if (chunk.shape() == null) {
            List<String> roundRobin = new ArrayList<>();
            Map<String, Integer> used = new HashMap<>();
            int limit = cluster().limits(rules).datacenter();
            for (int number = 1; roundRobin.size() < rules.scheme().totalShards(); number++) {
                assertThat(number).as("capacity for all shards").isLessThan(100);
                for (DiskId id : disks.keySet()) {
                    String[] parts = id.value().split("-", 2);
                    if (Integer.parseInt(parts[1]) == number
                            && roundRobin.size() < rules.scheme().totalShards()
                            && rules.allows("dc" + parts[0])
                            && used.merge(parts[0], 1, Integer::sum) <= limit) {
                        roundRobin.add(id.value());
                    }
                }
            }
            place(roundRobin);
        }
        return chunk;
    }

    private void place(List<String> names) {
        assertThat(names).hasSize(rules.scheme().totalShards());
        List<ShardHolder> holders = new ArrayList<>();
        for (int index = 0; index < names.size(); index++) {
            for (String name : names.get(index).split("\\+", -1)) {
                holders.add(new ShardHolder(index, new DiskId(name), true, ShardState.STORED));
            }
        }
        ChunkShape shape =
                new ChunkShape(
                        rules.name(),
                        rules.scheme(),
                        1,
                        CHUNK_BYTES,
                        rules.scheme().shardSizeBytes(CHUNK_BYTES),
                        START_MS,
                        rules.datacenters());
        chunk = new ChunkRow(shape, holders, names.size(), false, null, true);
        emitChunkEvents(chunk, chunk);
    }

    /** Handles a step of the form {@code <verb> <shard index> on <disk>}. */
    private void hold(Step step, ShardState state) {
        ChunkRow before = placed();
        int index = Integer.parseInt(step.word(0));
        DiskId disk = new DiskId(step.word(2));
        List<ShardHolder> holders = new ArrayList<>(before.holders());
        boolean assigned = holders.removeIf(h -> h.index() == index && h.disk().equals(disk));
        holders.add(new ShardHolder(index, disk, assigned, state));
        emitChunkEvents(before, before.withHolders(holders));
    }

    private void move(Step step) {
        ChunkRow before = placed();
        ShardId shard = new ShardId(CHUNK, Integer.parseInt(step.word(0)));
        DiskId from = new DiskId(step.word(2));
        DiskId to = new DiskId(step.word(4));
        emitChunkEvents(
                before,
                ChunkFold.apply(before, new ShardMoveRequested(shard, from, to, "test", nowMs)));
    }

    private void retire(Step step) {
        ChunkRow before = placed();
        ShardId shard = new ShardId(CHUNK, Integer.parseInt(step.word(0)));
        ChunkRow after =
                ChunkFold.apply(before, new ShardRetired(shard, new DiskId(step.word(2)), nowMs));
        assertThat(after).as("the retired copy was valid").isNotEqualTo(before);
        emitChunkEvents(before, after);
    }

    private void emitChunkEvents(ChunkRow before, ChunkRow after) {
        ChunkTransition update =
                ChunkTransition.of(
                        CHUNK, before, after, new UnavailableDisks(down(), drainingDisks()));
        chunk = update.row();
        for (ChunkEvent event : update.events()) {
            row = RepairFold.apply(row, event, nowMs, nowMs);
        }
    }

    private Set<DiskId> down() {
        return disks.values().stream()
                .filter(disk -> !disk.health().shardsAvailable())
                .map(DiskInfo::id)
                .collect(Collectors.toSet());
    }

    private Set<DiskId> drainingDisks() {
        return disks.values().stream()
                .filter(DiskInfo::isDraining)
                .map(DiskInfo::id)
                .collect(Collectors.toSet());
    }

    private RepairCluster cluster() {
        return RepairCluster.over(new ClusterMap(epoch, List.copyOf(disks.values())));
    }

    private RepairScheduled inFlight() {
        return requireNonNull(requireNonNull(row, "no row").inFlight(), "no command is in flight");
    }

    /**
     * Completes and acknowledges the listed shards, or all shards of the command if none are
     * listed.
     */
    private void done(Step step) {
        for (ShardTarget target : inFlight().targets()) {
            String index = String.valueOf(target.index());
            if (step.words().isEmpty() || step.words().contains(index)) {
                outcome(index, "done");
                ChunkRow before = chunk;
                List<ShardHolder> holders = new ArrayList<>(before.holders());
                holders.removeIf(
                        h -> h.index() == target.index() && h.disk().equals(target.disk()));
                holders.add(
                        new ShardHolder(target.index(), target.disk(), false, ShardState.STORED));
                emitChunkEvents(before, before.withHolders(holders));
                if (row == null) {
                    return;
                }
            }
        }
    }

    private void outcome(String word, String kind) {
        int index = Integer.parseInt(word);
        RepairScheduled command = inFlight();
        DiskId disk =
                command.targets().stream()
                        .filter(target -> target.index() == index)
                        .findFirst()
                        .orElseThrow()
                        .disk();
        ShardId shard = new ShardId(CHUNK, index);
        RepairEvent event =
                switch (kind) {
                    case "done" -> new ShardRelocated(shard, disk, disk, nowMs);
                    case "failed" ->
                            new RepairFailed(shard, disk, command.attempt(), "test", nowMs);
                    default -> new RepairCancelled(shard, disk, command.attempt(), "test", nowMs);
                };
        row = RepairFold.apply(requireNonNull(row), event, LIMITS, nowMs);
    }

    private void busy(Step step) {
        ChunkLayout survey = new ChunkLayout(rules.name(), rules.scheme(), 1 << 10, List.of());
        for (int i = 0; i < Integer.parseInt(step.word(0)); i++) {
            ChunkId other = new ChunkId(new StreamId(new UUID(8, ++busyCount)), 0);
            DiskId disk = new DiskId(step.words().size() > 2 ? step.word(2) : "x" + busyCount);
            load.begin(
                    RepairScheduled.of(
                            other, List.of(new ShardTarget(0, disk)), "busy", 1, nowMs, nowMs),
                    survey,
                    false,
                    cluster());
        }
    }

    private void link(Step step) {
        RedundancyScheme scheme = StorageClass.STANDARD.scheme();
        int shardBytes = scheme.shardSizeBytes(Integer.parseInt(step.word(0)) << 20);
        ChunkLayout survey = new ChunkLayout("", scheme, shardBytes, List.of());
        ChunkId other = new ChunkId(new StreamId(new UUID(8, ++busyCount)), 0);
        ShardTarget target = new ShardTarget(0, new DiskId(step.word(2)));
        load.begin(
                RepairScheduled.of(other, List.of(target), "busy", 1, nowMs, nowMs),
                survey,
                false,
                cluster());
    }

    private static BackgroundThrottle parseThrottle(double share, List<String> words) {
        return words.size() > 2
                ? new BackgroundThrottle(1, Map.of(new DiskId(words.get(2)), share))
                : new BackgroundThrottle(share, Map.of());
    }

    private void expect(Step step) {
        placed();
        String kind = step.word(0);
        RepairRow found = row;
        if (found == null) {
            assertThat("nothing").isEqualTo(kind);
            return;
        }
        RepairScheduled inFlight = found.inFlight();
        if (inFlight != null && inFlight.leaseEndMs() <= nowMs) {
            found = RepairFold.expireLease(found, LIMITS, nowMs);
            row = found;
        }
        RepairDecision decision = decider.decide(CHUNK, found, cluster(), share, nowMs);
        switch (decision) {
            case Send(RepairScheduled command) -> {
                assertThat("rebuild").as("%s", command).isEqualTo(kind);
                assertExpected(command, step);
                assertPlacementRules(command);
                row = found.withSent(command);
            }
            case Wait(RepairDecision.IdleReason why, long untilMs) -> {
                assertThat(kind).as("%s", decision).isEqualTo("wait");
                assertThat(why.name()).isEqualTo(step.word(1));
                if (step.words().size() > 2) {
                    assertThat(untilMs - START_MS).isEqualTo(RepairScenario.timeMs(step.word(2)));
                }
            }
            case Idle(RepairDecision.IdleReason why) -> {
                assertThat(kind).as("%s", decision).isEqualTo("rest");
                assertThat(why.name()).isEqualTo(step.word(1));
            }
        }
    }

    /**
     * Checks {@code rebuild 0@1-1 3@4-*}, with targets in any order and an optional {@code attempt
     * 2}.
     */
    private static void assertExpected(RepairScheduled command, Step step) {
        List<String> words = new ArrayList<>(step.words().subList(1, step.words().size()));
        int at = words.indexOf("attempt");
        if (at >= 0) {
            assertThat(command.attempt()).isEqualTo(Integer.parseInt(words.get(at + 1)));
            words = words.subList(0, at);
        }
        assertThat(command.targets()).as("%s", command.targets()).hasSize(words.size());
        for (String word : words) {
            String[] parts = word.split("@", 2);
            assertThat(command.targets())
                    .as(word)
                    .anyMatch(target ->
                            (parts[0].equals("*") || target.index() == Integer.parseInt(parts[0]))
                                    && isNamed(target.disk(), parts[1]));
        }
    }

    /**
     * Asserts that targets are writable, that losing a disk loses at most one shard, and that
     * losing a datacenter loses no more than the class allows.
     */
    private void assertPlacementRules(RepairScheduled command) {
        Map<Integer, Set<DiskId>> copies = copies();
        int limit = cluster().limits(rules).datacenter();
        for (ShardTarget target : command.targets()) {
            DiskInfo disk = requireNonNull(disks.get(target.disk()));
            assertThat(disk.health().acceptsShards()).as("%s", target).isTrue();
            assertThat(rules.allows(disk.location().datacenter())).as("%s", target).isTrue();
            assertThat(copies.values()).as("%s", target).doesNotContain(Set.of(disk.id()));
            copies.put(target.index(), Set.of(disk.id()));
            assertThat(copies.values())
                    .as("only in the datacenter of %s", target)
                    .filteredOn(ids ->
                            ids.stream()
                                    .map(id -> requireNonNull(disks.get(id)).location())
                                    .allMatch(place ->
                                            place.datacenter()
                                                    .equals(disk.location().datacenter())))
                    .hasSizeLessThanOrEqualTo(limit);
        }
        assertThat(command.leaseEndMs()).isEqualTo(nowMs + LIMITS.leaseMs());
    }

    /** Returns the disks that hold each available shard. */
    private Map<Integer, Set<DiskId>> copies() {
        Set<DiskId> down = down();
        return chunk.holders().stream()
                .filter(h -> h.state() == ShardState.STORED && !down.contains(h.disk()))
                .collect(
                        Collectors.groupingBy(
                                ShardHolder::index,
                                TreeMap::new,
                                Collectors.mapping(ShardHolder::disk, Collectors.toSet())));
    }
}
