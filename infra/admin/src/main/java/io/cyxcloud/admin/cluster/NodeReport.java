package io.cyxcloud.admin.cluster;

import io.cyxcloud.events.value.AdminState;
import io.cyxcloud.events.value.AdminStateKind;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeInfo;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Formats nodes as text. Pure. */
final class NodeReport {
    private static final double GIB = 1L << 30;

    private NodeReport() {}

    /** Returns all nodes except removed ones. */
    static List<NodeInfo> members(ClusterMap map) {
        return map.nodes().stream()
                .filter(node -> !node.hasAdminState(AdminStateKind.REMOVED))
                .toList();
    }

    /** Returns a table with one line per node. */
    static String table(List<NodeInfo> nodes) {
        StringBuilder out = new StringBuilder();
        out.append(
                "disk                 state        location         endpoint                "
                        + " capacity    admin state\n");
        for (NodeInfo node : nodes) {
            out.append(
                            String.format(
                                            Locale.ROOT,
                                            "%-20s %-12s %-16s %-24s %7.1f GiB  %s",
                                            node.id(),
                                            state(node),
                                            node.location(),
                                            node.endpoint(),
                                            node.capacityBytes() / GIB,
                                            adminState(node.adminState()))
                                    .stripTrailing())
                    .append('\n');
        }
        return out.toString();
    }

    static String state(NodeInfo node) {
        return node.health().name().toLowerCase(Locale.ROOT);
    }

    private static String adminState(@Nullable AdminState adminState) {
        if (adminState == null) {
            return "";
        }
        return switch (adminState.kind()) {
            case DRAIN ->
                    "drain since "
                            + time(adminState.atMs())
                            + (adminState.successor() == null
                                    ? ""
                                    : ", replaced by " + adminState.successor());
            case OFFLINE -> "drained at " + time(adminState.atMs());
            case REMOVED -> "removed at " + time(adminState.atMs());
            case MAINTENANCE -> "maintenance until " + time(adminState.untilMs());
        };
    }

    private static String time(long ms) {
        return Instant.ofEpochMilli(ms).truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
