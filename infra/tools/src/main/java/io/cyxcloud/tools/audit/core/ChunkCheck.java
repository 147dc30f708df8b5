package io.cyxcloud.tools.audit.core;

import io.cyxcloud.events.chunk.ChunkHealth;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.FailureDomain;
import io.cyxcloud.events.value.NodeInfo;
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
        return found;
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
                        .flatMap(shard -> map.node(shard.node()).stream())
                        .filter(node -> !rules.allows(node.location().datacenter()))
                        .map(node -> node.id() + " in " + node.location().datacenter())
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
        List<NodeInfo> taken = new ArrayList<>();
        Optional<String> sharedNode = Optional.empty();
        List<List<NodeInfo>> copies = new ArrayList<>(copies(location).values());
        copies.sort(Comparator.comparingInt(List::size)); // a single copy leaves no choice
        for (List<NodeInfo> nodes : copies) {
            NodeInfo node =
                    nodes.stream()
                            .min(
                                    Comparator.comparing((NodeInfo n) -> taken.contains(n))
                                            .thenComparingInt(n ->
                                                    FailureDomain.DATACENTER.countWith(n, taken))
                                            .thenComparingInt(
                                                    n -> FailureDomain.HOST.countWith(n, taken)))
                            .orElseThrow();
            if (taken.contains(node)) {
                sharedNode = Optional.of("two shards on " + node.id());
            }
            taken.add(node);
        }
        SpreadLimits allowed =
                limits.computeIfAbsent(
                        location.placementRules(), rules -> Placement.limits(map, rules));
        List<NodeInfo> distinct = taken.stream().distinct().toList();
        for (FailureDomain kind :
                List.of(FailureDomain.DATACENTER, FailureDomain.RACK, FailureDomain.HOST)) {
            for (NodeInfo node : taken) {
                int count =
                        kind.countWith(node, kind == FailureDomain.DATACENTER ? taken : distinct);
                if (count > allowed.of(kind)) {
                    return Optional.of(
                            count + " in " + kind.nameOf(node) + ", at most " + allowed.of(kind));
                }
            }
        }
        return sharedNode;
    }

    private Map<Integer, List<NodeInfo>> copies(ChunkLocation location) {
        Map<Integer, List<NodeInfo>> copies = new HashMap<>();
        for (ShardLocation shard : location.shards()) {
            if (shard.acknowledged()) {
                map.node(shard.node())
                        .filter(node -> node.health().shardsAvailable())
                        .ifPresent(node ->
                                copies.computeIfAbsent(shard.index(), _ -> new ArrayList<>())
                                        .add(node));
            }
        }
        return copies;
    }
}
