package io.cyxcloud.repair.core;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.ChunkHealth;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.value.AdminState;
import io.cyxcloud.events.value.AdminStateKind;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.repair.core.RepairScenario.Step;
import io.cyxcloud.repair.core.balance.BalanceLimits;
import io.cyxcloud.repair.core.balance.ClusterBalance;
import io.cyxcloud.repair.core.balance.MoveRateLimiter;
import io.cyxcloud.repair.core.balance.RebalanceDecider;
import io.cyxcloud.repair.core.balance.RebalanceDecision;
import io.cyxcloud.repair.core.balance.RebalanceDecision.Move;
import io.cyxcloud.repair.core.balance.RebalanceDecision.Stay;
import io.cyxcloud.repair.core.pace.BackgroundThrottle;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a scenario about one chunk and disk utilization. {@code expect} calls the real decider, and
 * every move is also checked against the placement rules.
 */
final class RebalanceScenarioRunner {
    private static final ChunkId CHUNK = new ChunkId(new StreamId(new UUID(7, 9)), 0);
    private static final long CAPACITY_BYTES = 1_000_000_000;
    private static final long BYTES_PER_HOUR = 100_000_000;
    private static final BalanceLimits LIMITS =
            BalanceLimits.of(0.05, BYTES_PER_HOUR, BYTES_PER_HOUR);

    private final Map<DiskId, DiskInfo> disks = new TreeMap<>();
    private final Map<DiskId, Long> used = new HashMap<>();
    private final List<ShardLocation> shards = new ArrayList<>();
    private final List<Integer> missing = new ArrayList<>();
    private final List<Integer> moving = new ArrayList<>();
    private final MoveRateLimiter rateLimiter = new MoveRateLimiter(BYTES_PER_HOUR, BYTES_PER_HOUR);
    private StorageClass rules = StorageClass.STANDARD;
    private int shardBytes = 1_000_000;
    private boolean paused;
    private boolean skewed;
    private long epoch;
    private @Nullable Move last;

    void run(RepairScenario scenario) {
        for (Step step : scenario.steps()) {
            try {
                runStep(step);
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError(
                        "line %d, %s: %s".formatted(step.line(), step.verb(), e.getMessage()), e);
            }
        }
    }

    private void runStep(Step step) {
        epoch++;
        switch (step.verb()) {
            case "cluster" -> cluster(step.word(0));
            case "class" ->
                    rules =
                            StorageClass.ALL.stream()
                                    .filter(known -> known.name().equals(step.word(0)))
                                    .findFirst()
                                    .orElseThrow();
            case "region" -> rules = rules.within(step.words());
            case "shards" -> place(step.words());
            case "add" -> step.words().forEach(this::add);
            case "fill" -> // percent of the disk's capacity
                    matching(step.word(0)).forEach(id -> fill(id, percent(step.word(1))));
            case "capacity" -> capacity(new DiskId(step.word(0)), Long.parseLong(step.word(1)));
            case "size" -> shardBytes = (int) (CAPACITY_BYTES / 100 * percent(step.word(0)));
            case "drain" -> setHealth(step.words(), DiskHealth.DRAINING);
            case "degrade" -> setHealth(step.words(), DiskHealth.DEGRADED);
            case "fail" -> setHealth(step.words(), DiskHealth.FAILED);
            case "lose" -> missing.add(Integer.parseInt(step.word(0)));
            case "leave" -> moving.add(Integer.parseInt(step.word(0)));
            case "await" -> hold(step, false);
            case "store" -> hold(step, true);
            case "pause" -> paused = true;
            case "resume" -> paused = false;
            case "spend" -> // uses up 72 seconds of the disk's rate limit
                    spend(disk(new DiskId(step.word(0))));
            case "link" -> // the same for the link between two datacenters
                    rateLimiter.consume(
                            outside(step.word(0)), outside(step.word(1)), BYTES_PER_HOUR / 50);
            case "at" ->
                    rateLimiter.advance(
                            RepairScenario.timeMs(step.word(0)), BackgroundThrottle.FULL);
            case "pace" -> // advances time with the rate limit throttled to a percentage
                    rateLimiter.advance(
                            RepairScenario.timeMs(step.word(2)),
                            new BackgroundThrottle(percent(step.word(0)) / 100.0, Map.of()));
            case "done" -> done();
            case "expect" -> expect(step);
            default -> throw new IllegalArgumentException("unknown verb");
        }
    }

    private void spend(DiskInfo disk) {
        rateLimiter.consume(disk, outside(disk.location().datacenter()), BYTES_PER_HOUR / 50);
    }

    /** Returns a disk in the datacenter that is not in the cluster map. */
    private static DiskInfo outside(String datacenter) {
        return new DiskInfo(
                new DiskId("outside-" + datacenter),
                new DiskLocation(datacenter, "r"),
                new DiskEndpoint("localhost", 1),
                CAPACITY_BYTES,
                DiskHealth.HEALTHY);
    }

    private static long percent(String word) {
        return Long.parseLong(word);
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
        DiskId id = new DiskId(name);
        disks.put(
                id,
                new DiskInfo(
                        id,
                        new DiskLocation("dc" + parts[0], "r" + Integer.parseInt(parts[1]) % 2),
                        new DiskEndpoint("localhost", 1),
                        CAPACITY_BYTES,
                        DiskHealth.HEALTHY));
        fill(id, 50);
    }

    private void fill(DiskId id, long percent) {
        used.put(id, disk(id).capacityBytes() / 100 * percent);
    }

    private void capacity(DiskId id, long times) {
        DiskInfo old = disk(id);
        disks.put(
                id,
                new DiskInfo(
                        id, old.location(), old.endpoint(), CAPACITY_BYTES * times, old.health()));
        fill(id, 50);
    }

    private void setHealth(List<String> names, DiskHealth health) {
        for (String name : names) {
            DiskInfo old = disk(new DiskId(name));
            AdminState order =
                    health == DiskHealth.DRAINING
                            ? new AdminState(AdminStateKind.DRAIN, 1, 1, 0)
                            : null;
            disks.put(
                    old.id(),
                    new DiskInfo(
                            old.id(),
                            old.location(),
                            old.endpoint(),
                            old.capacityBytes(),
                            health,
                            order));
        }
    }

    private DiskInfo disk(DiskId id) {
        return requireNonNull(disks.get(id), id.value());
    }

    private List<DiskId> matching(String name) {
        return disks.keySet().stream().filter(id -> isNamed(id, name)).toList();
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

    private void place(List<String> names) {
        assertThat(names).hasSize(rules.scheme().totalShards());
        for (int index = 0; index < names.size(); index++) {
            shards.add(new ShardLocation(index, new DiskId(names.get(index)), true));
        }
    }

    /**
     * Places shards round-robin across datacenters (1-1 2-1 3-1 4-1 1-2 ...), as the class allows.
     */
    private void placed() {
        if (!shards.isEmpty()) {
            return;
        }
        List<String> roundRobin = new ArrayList<>();
        Map<String, Integer> count = new HashMap<>();
        int limit = cluster().limits(rules).datacenter();
        for (int number = 1; roundRobin.size() < rules.scheme().totalShards(); number++) {
            assertThat(number).as("capacity for all shards").isLessThan(100);
            for (DiskId id : disks.keySet()) {
                String[] parts = id.value().split("-", 2);
                if (Integer.parseInt(parts[1]) == number
                        && roundRobin.size() < rules.scheme().totalShards()
                        && rules.allows("dc" + parts[0])
                        && count.merge(parts[0], 1, Integer::sum) <= limit) {
                    roundRobin.add(id.value());
                }
            }
        }
        place(roundRobin);
    }

    private void hold(Step step, boolean acknowledged) {
        placed();
        int index = Integer.parseInt(step.word(0));
        shards.add(new ShardLocation(index, new DiskId(step.word(2)), acknowledged));
    }

    private RepairCluster cluster() {
        return RepairCluster.over(new ClusterMap(epoch, List.copyOf(disks.values()), paused));
    }

    private void expect(Step step) {
        placed();
        ClusterBalance balance =
                ClusterBalance.of(new ClusterMap(epoch, List.copyOf(disks.values())), used);
        skewed = LIMITS.isSkewed(skewed, balance.skew());
        ChunkLocation chunk =
                new ChunkLocation(
                        CHUNK,
                        rules.name(),
                        rules.scheme(),
                        shardBytes * rules.scheme().dataShards(),
                        shardBytes,
                        shards,
                        new ChunkHealth(
                                missing, rules.scheme().totalShards() - missing.size(), moving),
                        rules.datacenters());
        RebalanceDecision decision =
                RebalanceDecider.decide(chunk, cluster(), balance, rateLimiter, LIMITS, skewed);
        switch (decision) {
            case Stay(RebalanceDecision.StayReason why) ->
                    assertThat("stay " + why).isEqualTo(String.join(" ", step.words()));
            case Move move -> {
                assertThat("move").as("%s", move).isEqualTo(step.word(0));
                String[] shardAndDisk = step.word(1).split("@", 2);
                assertThat(shardAndDisk[0]).as("%s", move).isIn("*", String.valueOf(move.index()));
                assertThat(isNamed(move.from(), shardAndDisk[1])).as("%s", move).isTrue();
                assertThat(isNamed(move.to(), step.word(3))).as("%s", move).isTrue();
                assertThat(move.reason().name()).isEqualTo(step.word(4));
                assertPlacementRules(move);
                last = move;
            }
        }
    }

    private void assertPlacementRules(Move move) {
        assertThat(shards).contains(new ShardLocation(move.index(), move.from(), true));
        assertThat(disk(move.to()).health().acceptsShards()).isTrue();
        List<ShardLocation> held = shards.stream().filter(ShardLocation::acknowledged).toList();
        assertThat(held).noneMatch(shard -> shard.disk().equals(move.to()));
        String datacenter = disk(move.to()).location().datacenter();
        assertThat(rules.allows(datacenter)).as("%s", move).isTrue();
        assertThat(held)
                .as("others in the datacenter of %s", move)
                .filteredOn(shard -> shard.index() != move.index())
                .filteredOn(shard -> disk(shard.disk()).location().datacenter().equals(datacenter))
                .hasSizeLessThan(cluster().limits(rules).datacenter());
    }

    private void done() {
        Move move = requireNonNull(last);
        shards.removeIf(shard -> shard.index() == move.index());
        shards.add(new ShardLocation(move.index(), move.to(), true));
        used.merge(move.from(), -(long) shardBytes, Long::sum);
        used.merge(move.to(), (long) shardBytes, Long::sum);
    }
}
