package io.cyxcloud.placement.core.membership;

import io.cyxcloud.events.node.MembershipCommand.NoteUnreached;
import io.cyxcloud.events.value.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Detects nodes that send heartbeats but that shard readers and writers cannot reach. A client reports an unreachable node once per second. A client that reports more than a third of all nodes is assumed to be isolated itself and is ignored. Not thread-safe. The caller supplies the time.
 */
final class UnreachedNodes {
    /**
 * How long a report stays valid. This allows for lost or late reports.
 */
    private static final long HOLDS_MS = 4_000;

    /**
 * How long a single reporter must keep reporting. A broken connection is re-established sooner.
 */
    private static final long ALONE_AFTER_MS = 2_000;

    private record Reports(long firstMs, long lastMs) {}

    private final Map<NodeId, Map<String, Reports>> nodes = new HashMap<>();

    void noted(NoteUnreached said, long nowMs) {
        nodes.computeIfAbsent(said.node(), _ -> new TreeMap<>())
                .merge(
                        said.reporter(),
                        new Reports(nowMs, nowMs),
                        (before, _) ->
                                new Reports(
                                        holds(before, nowMs) ? before.firstMs() : nowMs, nowMs));
    }

    /**
 * Returns a reason that names the clients that cannot reach the node, or an empty string if the evidence is insufficient.
 */
    String against(NodeId node, int memberCount, long nowMs) {
        Map<String, Reports> said = nodes.get(node);
        if (said == null) {
            return "";
        }
        said.values().removeIf(reports -> !holds(reports, nowMs));
        if (said.isEmpty()) {
            nodes.remove(node);
            return "";
        }
        Set<String> reporters =
                said.keySet().stream()
                        .filter(reporter -> count(reporter, nowMs) * 3 <= memberCount)
                        .collect(Collectors.toSet());
        boolean isCertain =
                reporters.size() > 1
                        || said.entrySet().stream()
                                .filter(one -> reporters.contains(one.getKey()))
                                .map(Map.Entry::getValue)
                                .anyMatch(one -> one.lastMs() - one.firstMs() >= ALONE_AFTER_MS);
        return isCertain
                ? "unreachable from " + reporters.stream().sorted().collect(Collectors.joining(", "))
                : "";
    }

    private long count(String reporter, long nowMs) {
        return nodes.values().stream()
                .filter(said -> {
                    Reports reports = said.get(reporter);
                    return reports != null && holds(reports, nowMs);
                })
                .count();
    }

    private static boolean holds(Reports reports, long nowMs) {
        return nowMs - reports.lastMs() < HOLDS_MS;
    }

    void forget(NodeId node) {
        nodes.remove(node);
    }
}
