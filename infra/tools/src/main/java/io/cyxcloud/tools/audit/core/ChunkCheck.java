package io.cyxcloud.tools.audit.core;

import io.cyxcloud.events.chunk.ChunkHealth;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.FailureDomain;
import io.cyxcloud.events.value.SpreadLimits;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.placement.selection.core.Placement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Checks a chunk's metadata against the requirements of its object and storage class. */
public final class ChunkCheck {
    private final ClusterMap map;
    private final Map<StorageClass, SpreadLimits> limits = new ConcurrentHashMap<>();

    public ChunkCheck(ClusterMap map) {
        this.map = map;
    }

    /**
     * Returns the chunk's findings.
     *
     * @param location null if metadata has no placement for the chunk
     */
    public List<Finding> check(StreamUse use, ChunkId chunk, @Nullable ChunkLocation location) {
        if (location == null) {
            return List.of(Finding.ofChunk(FindingKind.CHUNK_UNKNOWN, use, chunk, "no placement"));
        }
        List<Finding> found = new ArrayList<>();
        checkAvailability(use, location).ifPresent(found::add);
        checkRegion(location)
                .ifPresent(detail ->
                        found.add(Finding.ofChunk(FindingKind.OUTSIDE_REGION, use, chunk, detail)));
        checkPlacement(location)
                .ifPresent(detail ->
                        found.add(Finding.ofChunk(FindingKind.MISPLACED, use, chunk, detail)));
        return List.copyOf(found);
    }

    /**
     * Returns a finding if any shard is unavailable.
     *
     * @param use the referencing object, or null if unknown
     */
    public static Optional<Finding> checkAvailability(
            @Nullable StreamUse use, ChunkLocation location) {
        ChunkHealth health = location.health();
        int total = location.scheme().totalShards();
        if (health.availableCount() >= total) {
            return Optional.empty();
        }
        FindingKind kind =
                health.availableCount() < location.scheme().writeQuorum()
                        ? FindingKind.BELOW_QUORUM
                        : FindingKind.INCOMPLETE;
        String detail = health.availableCount() + " of " + total + ", missing " + health.missing();
        return Optional.of(Finding.ofChunk(kind, use, location.chunk(), detail));
    }

    /** Checks that all shards, including spare copies, are in the bucket's region. */
    private Optional<String> checkRegion(ChunkLocation location) {
        StorageClass rules = location.placementRules();
        String locations =
                location.shards().stream()
                        .filter(ShardLocation::acknowledged)
                        .flatMap(shard -> map.disk(shard.disk()).stream())
                        .filter(disk -> !rules.allows(disk.location().datacenter()))
                        .map(disk -> disk.id() + " in " + disk.location().datacenter())
                        .distinct()
                        .collect(Collectors.joining(", "));
        return locations.isEmpty()
                ? Optional.empty()
                : Optional.of("on " + locations + ", bound to " + rules.datacenters());
    }

    /**
     * Checks the placement rules. A shard with several copies counts once, in the emptiest
     * datacenter.
     */
    private Optional<String> checkPlacement(ChunkLocation location) {
        List<DiskInfo> taken = new ArrayList<>();
        Optional<String> sharedDisk = Optional.empty();
        List<List<DiskInfo>> copies = new ArrayList<>(copies(location).values());
        copies.sort(Comparator.comparingInt(List::size)); // a single copy leaves no choice
        for (List<DiskInfo> disks : copies) {
            DiskInfo disk =
                    disks.stream()
                            .min(
                                    Comparator.comparing((DiskInfo n) -> taken.contains(n))
                                            .thenComparingInt(n ->
                                                    FailureDomain.DATACENTER.countWith(n, taken))
                                            .thenComparingInt(
                                                    n -> FailureDomain.MACHINE.countWith(n, taken)))
                            .orElseThrow();
            if (taken.contains(disk)) {
                sharedDisk = Optional.of("two shards on " + disk.id());
            }
            taken.add(disk);
        }
        SpreadLimits allowed =
                limits.computeIfAbsent(
                        location.placementRules(), rules -> Placement.limits(map, rules));
        List<DiskInfo> distinct = taken.stream().distinct().toList();
        for (FailureDomain kind :
                List.of(FailureDomain.DATACENTER, FailureDomain.RACK, FailureDomain.MACHINE)) {
            for (DiskInfo disk : taken) {
                int count =
                        kind.countWith(disk, kind == FailureDomain.DATACENTER ? taken : distinct);
                if (count > allowed.of(kind)) {
                    return Optional.of(
                            count + " in " + kind.nameOf(disk) + ", at most " + allowed.of(kind));
                }
            }
        }
        return sharedDisk;
    }

    private Map<Integer, List<DiskInfo>> copies(ChunkLocation location) {
        Map<Integer, List<DiskInfo>> copies = new HashMap<>();
        for (ShardLocation shard : location.shards()) {
            if (shard.acknowledged()) {
                map.disk(shard.disk())
                        .filter(disk -> disk.health().shardsAvailable())
                        .ifPresent(disk ->
                                copies.computeIfAbsent(shard.index(), _ -> new ArrayList<>())
                                        .add(disk));
            }
        }
        return copies;
    }
}
