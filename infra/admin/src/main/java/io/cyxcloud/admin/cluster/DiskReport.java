package io.cyxcloud.admin.cluster;

import io.cyxcloud.events.value.AdminState;
import io.cyxcloud.events.value.AdminStateKind;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskInfo;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Formats disks as text. Pure. */
final class DiskReport {
    private static final double GIB = 1L << 30;

    private DiskReport() {}

    /** Returns all disks except removed ones. */
    static List<DiskInfo> members(ClusterMap map) {
        return map.disks().stream()
                .filter(disk -> !disk.hasAdminState(AdminStateKind.REMOVED))
                .toList();
    }

    /** Returns a table with one line per disk. */
    static String table(List<DiskInfo> disks) {
        StringBuilder out = new StringBuilder();
        out.append(
                "disk                 state        location         endpoint                "
                        + " capacity    admin state\n");
        for (DiskInfo disk : disks) {
            out.append(
                            String.format(
                                            Locale.ROOT,
                                            "%-20s %-12s %-16s %-24s %7.1f GiB  %s",
                                            disk.id(),
                                            state(disk),
                                            disk.location(),
                                            disk.endpoint(),
                                            disk.capacityBytes() / GIB,
                                            adminState(disk.adminState()))
                                    .stripTrailing())
                    .append('\n');
        }
        return out.toString();
    }

    static String state(DiskInfo disk) {
        return disk.health().name().toLowerCase(Locale.ROOT);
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
