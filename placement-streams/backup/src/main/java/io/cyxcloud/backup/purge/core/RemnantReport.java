package io.cyxcloud.backup.purge.core;

import io.cyxcloud.events.purge.PurgeEvent.InstanceReported;
import io.cyxcloud.events.value.AdminStateKind;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.placement.api.query.Remnant;
import io.cyxcloud.placement.api.query.RemnantKind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Describes the streams and instances that a purge waits for. */
public final class RemnantReport {
    /** The name under which an operator gives up the shards that are kept for a salvage. */
    public static final String LOST_WRITES = "lost-writes";

    public static final String LOST_WRITES_ADVICE =
            " (salvage what you need; 'cyxcloud purges --forget "
                    + LOST_WRITES
                    + "' then deletes them)";

    private static final int DISKS_SHOWN_MAX = 5;

    private RemnantReport() {}

    /**
     * Returns whether a purge waits for the remnant. It does not for disks that an operator has
     * removed, which never confirm a deletion.
     */
    public static boolean isAwaited(Remnant remnant, ClusterMap map) {
        return remnant.kind() != RemnantKind.DELETING
                || remnant.disks().stream().anyMatch(disk -> !isRemoved(disk, map));
    }

    /** Returns one line, to follow the words "waiting for". */
    public static String describe(Collection<Remnant> remnants, ClusterMap map) {
        Map<RemnantKind, List<Remnant>> byKind = new EnumMap<>(RemnantKind.class);
        remnants.forEach(
                one -> byKind.computeIfAbsent(one.kind(), _ -> new ArrayList<>()).add(one));
        return byKind.entrySet().stream()
                .map(kind -> describe(kind.getKey(), kind.getValue(), map))
                .collect(Collectors.joining("; "));
    }

    private static String describe(RemnantKind kind, List<Remnant> remnants, ClusterMap map) {
        int count = remnants.size();
        long untilMs = remnants.stream().mapToLong(Remnant::untilMs).max().orElseThrow();
        return switch (kind) {
            case LEASED ->
                    "the leases of uncommitted writes (%d) to end, by %s"
                            .formatted(count, Instant.ofEpochMilli(untilMs));
            case UNPLACED ->
                    untilMs == 0
                            ? "the placements of writes (%d)".formatted(count)
                            : "the shards of lost writes (%d) to expire, by %s%s"
                                    .formatted(
                                            count,
                                            Instant.ofEpochMilli(untilMs),
                                            LOST_WRITES_ADVICE);
            case SHARED -> "a worker to move the other objects out of packs (%d)".formatted(count);
            case RETAINED -> "the release of unused streams (%d)".formatted(count);
            case DELETING -> "shards to be deleted on " + disks(remnants, map);
        };
    }

    /** Like {@link #describe(Collection, ClusterMap)}, for instances that have yet to purge. */
    public static String describeInstances(List<InstanceReported> instances) {
        List<String> names =
                instances.stream().map(one -> InstanceNames.shown(one.name())).toList();
        List<String> obstacles =
                instances.stream()
                        .map(InstanceReported::obstacle)
                        .filter(one -> !one.isEmpty())
                        .toList();
        return String.join(", ", names)
                + " to purge the state stores"
                + (obstacles.isEmpty()
                        ? " ('cyxcloud purges --forget' skips an instance whose disk is gone)"
                        : ": " + String.join("; ", obstacles));
    }

    /** Lists the disks that are down first, because they are the ones that need an operator. */
    private static String disks(List<Remnant> remnants, ClusterMap map) {
        List<DiskId> disks =
                remnants.stream()
                        .flatMap(one -> one.disks().stream())
                        .distinct()
                        .filter(disk -> !isRemoved(disk, map))
                        .sorted(
                                Comparator.comparing((DiskId disk) -> isUp(disk, map))
                                        .thenComparing(Comparator.naturalOrder()))
                        .toList();
        String shown =
                disks.stream()
                        .limit(DISKS_SHOWN_MAX)
                        .map(disk -> isUp(disk, map) ? disk.value() : disk.value() + " (down)")
                        .collect(Collectors.joining(", "));
        return disks.size() > DISKS_SHOWN_MAX
                ? "%s and %s"
                        .formatted(shown, Plural.of(disks.size() - DISKS_SHOWN_MAX, "more disk"))
                : shown;
    }

    private static boolean isUp(DiskId disk, ClusterMap map) {
        return map.disk(disk).filter(info -> info.health().isResponsive()).isPresent();
    }

    /** Returns whether an operator has removed a disk. An empty map has not been read yet. */
    public static boolean isRemoved(DiskId disk, ClusterMap map) {
        return map.disk(disk)
                .map(info -> info.hasAdminState(AdminStateKind.REMOVED))
                .orElse(!map.disks().isEmpty());
    }
}
