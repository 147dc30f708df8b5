package io.cyxcloud.admin.status.core;

import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.placement.selection.core.StandardClass;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The overall health of the cluster and the reasons for it.
 *
 * @param reasons human-readable reasons, most severe first; empty when healthy
 */
public record HealthVerdict(State state, List<String> reasons) {
    public static final HealthVerdict HEALTHY = new HealthVerdict(State.HEALTHY, List.of());

    /**
     * A disk that is fuller than this needs attention, because the other disks are filling up too.
     */
    static final double FILL_MAX = 0.9;

    private static final int NAMES_MAX = 16;

    /** Health states in order of increasing severity. */
    public enum State {
        /** All data has all its shards, and no fault is known. */
        HEALTHY(0),
        /** Reads and writes work, but redundancy or free capacity is reduced. */
        DEGRADED(1),
        /** Some data is unreadable, writes are impossible, or the state is unknown. */
        UNAVAILABLE(2);

        private final int exitStatus;

        State(int exitStatus) {
            this.exitStatus = exitStatus;
        }

        /** Returns the exit status of {@code cyxcloud status}. */
        public int exitStatus() {
            return exitStatus;
        }
    }

    public HealthVerdict {
        reasons = List.copyOf(reasons);
        if ((state == State.HEALTHY) != reasons.isEmpty()) {
            throw new IllegalArgumentException(state + " for " + reasons);
        }
    }

    /**
     * Evaluates the cluster's health.
     *
     * @param redundancy null if the metadata service did not respond
     */
    public static HealthVerdict of(
            ClusterMap map, List<DiskStatus> disks, @Nullable RedundancySummary redundancy) {
        List<String> critical = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        if (redundancy == null) {
            critical.add("chunk health is unknown: the metadata service did not respond");
        } else {
            add(critical, redundancy.lostCount(), "chunk cannot be read", "chunks cannot be read");
            add(
                    warnings,
                    redundancy.criticalCount(),
                    "chunk may not survive another loss",
                    "chunks may not survive another loss");
            add(
                    warnings,
                    redundancy.degradedCount(),
                    "chunk is missing shards",
                    "chunks are missing shards");
            add(
                    warnings,
                    redundancy.lostBackupCount(),
                    "chunk of the log's backup is unreadable",
                    "chunks of the log's backup are unreadable");
            if (redundancy.recounting()) {
                warnings.add(RedundancySummary.RECOUNTING);
            }
        }
        if (disks.isEmpty()) {
            critical.add("no disks are known");
        }
        checkWritable(map, disks.size(), critical);
        add(warnings, in(disks, DiskHealth.FAILED), "disk has failed", "disks have failed");
        add(warnings, in(disks, DiskHealth.SUSPECTED), "disk is silent", "disks are silent");
        // Full disks have their own alert.
        List<DiskStatus> degraded =
                in(disks, DiskHealth.DEGRADED).filter(disk -> !disk.info().full()).toList();
        add(
                warnings,
                degraded.stream().filter(disk -> !disk.problem().isEmpty()),
                "disk is unhealthy",
                "disks are unhealthy");
        add(
                warnings,
                degraded.stream().filter(disk -> disk.problem().isEmpty()),
                "disk is slow or unreachable",
                "disks are slow or unreachable");
        add(
                warnings,
                disks.stream().filter(disk -> disk.usedFraction() > FILL_MAX),
                "disk is more than 90 % full",
                "disks are more than 90 % full");
        add(
                warnings,
                disks.stream().filter(DiskStatus::isUnchecked),
                "disk has not confirmed its shards yet",
                "disks have not confirmed their shards yet");
        for (DiskStatus disk : disks) {
            if (disk.isCheckingShards()) {
                warnings.add(disk.info().id() + " has damaged files, and is checking its shards");
            }
        }
        return of(critical, warnings);
    }

    /** Returns the verdict with reasons for being unavailable, and for being degraded. */
    public static HealthVerdict of(List<String> critical, List<String> warnings) {
        State state =
                !critical.isEmpty()
                        ? State.UNAVAILABLE
                        : warnings.isEmpty() ? State.HEALTHY : State.DEGRADED;
        return new HealthVerdict(
                state, Stream.concat(critical.stream(), warnings.stream()).toList());
    }

    /** Returns the worse state with the reasons of both, those of the worse one first. */
    public HealthVerdict and(HealthVerdict other) {
        return other.state.compareTo(state) > 0
                ? other.and(this)
                : new HealthVerdict(
                        state, Stream.concat(reasons.stream(), other.reasons.stream()).toList());
    }

    /**
     * Adds the alerts' messages as reasons, critical ones first, and worsens the state to match.
     */
    public HealthVerdict with(List<Alert> alerts) {
        var critical = alerts.stream().filter(Alert::critical).map(Alert::message).toList();
        var others = alerts.stream().filter(one -> !one.critical()).map(Alert::message).toList();
        return of(critical, List.of()).and(this).and(of(List.of(), others));
    }

    /** Returns the verdict for a cluster that cannot be queried at all. */
    public static HealthVerdict unreachable(String reason) {
        return new HealthVerdict(State.UNAVAILABLE, List.of(reason));
    }

    /** Checks that a default PUT would reach its write quorum. */
    private static void checkWritable(ClusterMap map, int members, List<String> critical) {
        StorageClass standard = StandardClass.of(map);
        int needed = standard.scheme().writeQuorum();
        int usable = StandardClass.storableShards(map, disk -> disk.health().acceptsShards());
        if (members > 0 && usable < needed) {
            critical.add(
                    "%s shards: a write of class %s needs %d"
                                    .formatted(
                                            Plural.of(
                                                    map.healthyCount(),
                                                    "disk accepts",
                                                    "disks accept"),
                                            standard.name(),
                                            needed)
                            + (usable < map.healthyCount() ? ", spread over more machines" : ""));
        }
    }

    private static Stream<DiskStatus> in(List<DiskStatus> disks, DiskHealth health) {
        return disks.stream().filter(disk -> disk.info().health() == health);
    }

    private static void add(
            List<String> reasons, Stream<DiskStatus> disks, String one, String many) {
        List<String> ids = disks.map(disk -> disk.info().id().value()).toList();
        String names = ids.size() > NAMES_MAX ? "" : ": " + String.join(", ", ids);
        add(reasons, ids.size(), one + names, many + names);
    }

    private static void add(List<String> reasons, long count, String one, String many) {
        if (count > 0) {
            reasons.add(Plural.of(count, one, many));
        }
    }
}
