package io.cyxcloud.admin.status;

import io.cyxcloud.admin.status.core.Backlog;
import io.cyxcloud.admin.status.core.ClusterStatus;
import io.cyxcloud.admin.status.core.DiskAdvice;
import io.cyxcloud.admin.status.core.DiskStatus;
import io.cyxcloud.admin.status.core.HealthVerdict;
import io.cyxcloud.admin.status.core.LogRates;
import io.cyxcloud.admin.status.core.LogRedundancy;
import io.cyxcloud.admin.status.core.RedundancySummary;
import io.cyxcloud.admin.status.core.StoredTotals;
import io.cyxcloud.backup.growth.core.GrowthPlan;
import io.cyxcloud.backup.purge.core.PendingPurges;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.placement.api.query.ChunkCount;
import io.cyxcloud.placement.api.row.LayoutRow;
import io.cyxcloud.placement.selection.core.StoredSchemes;
import java.util.Comparator;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Formats a cluster's status as one screen of text. Pure. */
public final class StatusReport {
    private static final int BAR_WIDTH = 30;
    private static final int DISKS_SHOWN_MAX = 10;
    private static final long PARTITION_OBJECTS_MAX = 50_000_000;
    private static final long PARTITION_COMMANDS_PER_SECOND_MAX = 5_000;
    private static final String[] UNITS = {"B", "KiB", "MiB", "GiB", "TiB", "PiB"};

    private StatusReport() {}

    public static String text(ClusterStatus status) {
        StringBuilder out = new StringBuilder(text(status.verdict()));
        if (status.isStale() && status.disks().isEmpty()) {
            return out.toString();
        }
        disks(out, status.isStale() ? "last known" : "disks", status.disks());
        if (!status.upgrade().isEmpty()) {
            line(out, "upgrade", status.upgrade());
        }
        List<String> protection = status.summary();
        for (int i = 0; i < protection.size(); i++) {
            line(out, i == 0 ? "protection" : "", protection.get(i));
        }
        DiskAdvice.pulling(status).ifPresent(advice -> line(out, "", advice.text()));
        RedundancySummary redundancy = status.redundancy();
        if (redundancy != null) {
            redundancy(out, redundancy);
        }
        scrub(out, status.disks());
        reencoding(out, status.storedSchemes());
        capacity(out, status);
        if (status.stored() != null) {
            line(
                    out,
                    "stored",
                    String.format(
                            Locale.ROOT,
                            "%s, %s; buckets: %,d",
                            Plural.of(status.stored().objectCount(), "object"),
                            size(status.stored().sizeBytes()),
                            status.stored().bucketCount()));
            partitions(status.stored(), status.rates())
                    .ifPresent(text -> line(out, "partitions", text));
        }
        PendingPurges purges = status.purges();
        if (purges != null && purges.count() > 0) {
            line(
                    out,
                    "purges",
                    String.format(
                            Locale.ROOT,
                            "%,d pending, the oldest for %,d min; waiting for %s",
                            purges.count(),
                            purges.ageMs() / 60_000,
                            purges.cause()));
        }
        if (purges != null) {
            for (String machine : purges.removedMachines(status.map())) {
                line(
                        out,
                        "purges",
                        "cannot complete while the removed machine %1$s holds metadata. Wipe or destroy its disks, then run 'cyxcloud purges --forget %1$s'."
                                .formatted(machine));
            }
        }
        line(
                out,
                "repair",
                String.format(
                        Locale.ROOT,
                        "%s in flight; in the last minute %s rebuilt, %s" + " failed",
                        Plural.of(status.repairs().size(), "chunk"),
                        Plural.of(status.rebuiltInMinute(), "shard"),
                        Plural.of(status.failedInMinute(), "attempt")));
        status.backlogs().stream()
                .filter(one -> !one.isEmpty())
                .forEach(one -> line(out, "backlog", one.kind().label() + ": " + describe(one)));
        line(out, "log", CheckpointReport.summary(status.log(), status.atMs()));
        LogRedundancy replicas = status.logReplicas();
        if (replicas != null) {
            line(out, "", replicas.summary());
        }
        line(
                out,
                "rates",
                String.format(
                        Locale.ROOT,
                        "%.1f object commands/s, %.1f shard events/s, over ten seconds",
                        status.rates().objectCommands(),
                        status.rates().shardEvents()));
        return out.toString();
    }

    /** Returns a headline with the first sentence of the worst reason, and the rest below it. */
    public static String text(HealthVerdict verdict) {
        List<String> reasons = verdict.reasons();
        if (reasons.isEmpty()) {
            return verdict.state() + "\n";
        }
        String worst = reasons.getFirst().replaceFirst("\\. (?=[A-Z])", ".\n  ");
        return reasons.stream()
                .skip(1)
                .map(reason -> "- " + reason + "\n")
                .collect(Collectors.joining("", verdict.state() + ": " + worst + "\n", ""));
    }

    /** Describes the growth that the first object partition's layout shows, if any. */
    public static Optional<String> growth(LayoutRow layout) {
        String growing = "growing to " + layout.targetCount() + ": ";
        return switch (layout.phase()) {
            case STABLE -> Optional.empty();
            case COPYING, CLEARING, ADOPTING -> Optional.of(growing + "copying rows");
            case SEALED, SWITCHED -> Optional.of(growing + "switching, while writes wait");
            case PRUNING -> Optional.of(growing + "deleting the old copies of rows");
        };
    }

    /** Describes a growth, or advises one. */
    static Optional<String> partitions(StoredTotals stored, LogRates rates) {
        int count = stored.layout().count();
        boolean isBusy =
                stored.objectCount() > count * PARTITION_OBJECTS_MAX
                        || rates.objectCommands() > count * PARTITION_COMMANDS_PER_SECOND_MAX;
        return growth(stored.layout())
                .or(() ->
                        isBusy && !GrowthPlan.targets(count).isEmpty()
                                ? Optional.of(
                                        count
                                                + ", which is few for this load. Consider 'cyxcloud topics grow'.")
                                : Optional.empty());
    }

    private static void disks(StringBuilder out, String label, List<DiskStatus> disks) {
        Map<DiskHealth, Long> states = new TreeMap<>();
        Map<String, int[]> datacenters = new LinkedHashMap<>();
        for (DiskStatus disk : disks) {
            DiskHealth health = disk.info().health();
            states.merge(health, 1L, Long::sum);
            int[] counts =
                    datacenters.computeIfAbsent(
                            disk.info().location().datacenter(), _ -> new int[2]);
            counts[0] += health.isResponsive() ? 1 : 0;
            counts[1]++;
        }
        line(
                out,
                label,
                String.format(
                        Locale.ROOT,
                        "%d: %s; responding: %s",
                        disks.size(),
                        states.entrySet().stream()
                                .map(state -> state.getValue() + " " + lower(state.getKey()))
                                .collect(Collectors.joining(", ")),
                        datacenters.entrySet().stream()
                                .map(p ->
                                        p.getKey() + " " + p.getValue()[0] + "/" + p.getValue()[1])
                                .collect(Collectors.joining(", "))));
        List<DiskStatus> unhealthy =
                disks.stream().filter(disk -> disk.info().health() != DiskHealth.HEALTHY).toList();
        unhealthy.stream()
                .limit(DISKS_SHOWN_MAX)
                .forEach(disk ->
                        line(
                                out,
                                "",
                                String.format(
                                        Locale.ROOT,
                                        "%s %s %s%s",
                                        disk.info().id(),
                                        lower(disk.info().health()),
                                        disk.info().location(),
                                        disk.problem().isEmpty() ? "" : ": " + disk.problem())));
        if (unhealthy.size() > DISKS_SHOWN_MAX) {
            line(
                    out,
                    "",
                    "and "
                            + (unhealthy.size() - DISKS_SHOWN_MAX)
                            + " more that are not healthy; status --json lists all disks");
        }
    }

    /** Omits the disks that are down, or are checking their shards after a start or damage. */
    private static void scrub(StringBuilder out, List<DiskStatus> disks) {
        IntSummaryStatistics percent =
                disks.stream()
                        .flatMapToInt(disk -> disk.scrubPermille().stream())
                        .map(permille -> permille / 10)
                        .summaryStatistics();
        if (percent.getCount() > 0) {
            String range =
                    percent.getMin() == percent.getMax()
                            ? percent.getMin() + "%"
                            : percent.getMin() + "% to " + percent.getMax() + "%";
            line(out, "scrub", range + " of each disk verified in the current pass");
        }
    }

    private static void redundancy(StringBuilder out, RedundancySummary redundancy) {
        line(
                out,
                "redundancy",
                "%s, %s, %s"
                        .formatted(
                                Plural.of(redundancy.chunkCount(), "chunk"),
                                size(redundancy.dataBytes()),
                                redundancy.recounting()
                                        ? "still being counted, so more may lack shards"
                                        : "counted "
                                                + Math.round(redundancy.ageMs() / 1_000.0)
                                                + " s ago"));
        for (RedundancySummary.ClassLevels one : redundancy.classes()) {
            long chunkCountMax =
                    one.levels().stream().mapToLong(ChunkCount::chunkCount).max().orElse(1);
            for (ChunkCount level : one.levels()) {
                int width = (int) Math.max(1, BAR_WIDTH * level.chunkCount() / chunkCountMax);
                line(
                        out,
                        "",
                        String.format(
                                Locale.ROOT,
                                "%-9s %2d of %2d %,12d  %-" + BAR_WIDTH + "s  %s",
                                one.storageClass(),
                                level.availableCount(),
                                level.shardCount(),
                                level.chunkCount(),
                                "#".repeat(width),
                                describe(level)));
            }
        }
    }

    private static void reencoding(StringBuilder out, StoredSchemes stored) {
        if (stored.bytesLeft() == 0) {
            return;
        }
        line(out, "re-encoding", size(stored.bytesLeft()) + " left");
        for (StoredSchemes.Entry entry : stored.entries()) {
            line(
                    out,
                    "",
                    "%-9s %-10s %s%s"
                            .formatted(
                                    entry.coding().placementRules().label(),
                                    entry.coding().scheme().family().label(),
                                    size(entry.dataBytes()),
                                    entry.outdated() ? ", outdated" : ""));
        }
    }

    private static String describe(Backlog backlog) {
        if (backlog.amount().isEmpty()) {
            return "unknown";
        }
        long amount = backlog.amount().orElseThrow();
        String unit = backlog.kind().unit();
        return (unit.equals("bytes")
                        ? size(amount)
                        : Plural.of(amount, unit.replaceFirst("s$", "")))
                + ", "
                + backlog.outlook();
    }

    private static String describe(ChunkCount level) {
        if (level.settling()) {
            return "writes in flight";
        }
        return level.lossesSurvived() < 0
                ? "cannot be read"
                : "spare shards: " + level.lossesSurvived();
    }

    private static void capacity(StringBuilder out, ClusterStatus status) {
        String fullest =
                status.disks().stream()
                        .max(Comparator.comparingDouble(DiskStatus::usedFraction))
                        .map(disk ->
                                String.format(
                                        Locale.ROOT,
                                        "; the fullest disk is %s with %.1f %%",
                                        disk.info().id(),
                                        100 * disk.usedFraction()))
                        .orElse("");
        line(
                out,
                "capacity",
                String.format(
                        Locale.ROOT,
                        "%s of %s (%.1f %%), %s free%s",
                        size(status.usedBytes()),
                        size(status.capacityBytes()),
                        100.0 * status.usedBytes() / Math.max(1, status.capacityBytes()),
                        size(status.capacityBytes() - status.usedBytes()),
                        fullest));
    }

    private static String lower(DiskHealth health) {
        return health.name().toLowerCase(Locale.ROOT);
    }

    public static String size(long bytes) {
        double value = bytes;
        int unit = 0;
        while (value >= 1_024 && unit < UNITS.length - 1) {
            value /= 1_024;
            unit++;
        }
        return unit == 0 ? bytes + " B" : String.format(Locale.ROOT, "%.1f %s", value, UNITS[unit]);
    }

    private static void line(StringBuilder out, String label, String text) {
        out.append((String.format(Locale.ROOT, "%-12s", label) + text).stripTrailing())
                .append('\n');
    }
}
