package io.cyxcloud.admin.status.core;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.FailureDomain;
import io.cyxcloud.machine.core.DiskName;
import io.cyxcloud.placement.selection.core.Protection;
import io.cyxcloud.placement.selection.core.Protection.Domains;
import io.cyxcloud.placement.selection.core.StandardClass;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * What may fail now: the least that the stored shards, new writes and the log tolerate. A server
 * has the keys on every disk, so they outlast its log replicas. Pure.
 *
 * @param domains from disks to datacenters; empty if the tolerance is unknown
 * @param statement the only wording of it, for the banner, the status and the console
 */
public record Tolerance(List<Domains> domains, String statement) {
    private static final Tolerance UNCONFIRMED =
            new Tolerance(
                    List.of(),
                    "What may fail is unknown until all disks have confirmed their shards.");

    public static Tolerance of(ClusterStatus status) {
        RedundancySummary chunks = status.redundancy();
        LogRedundancy log = status.logReplicas();
        ClusterMap map = status.map();
        List<DiskInfo> members = StandardClass.members(map);
        if (chunks == null || log == null || status.isStale() || members.isEmpty()) {
            return new Tolerance(
                    List.of(), "What may fail is unknown. Assume that there is no redundancy.");
        }
        if (chunks.recounting()) {
            return new Tolerance(
                    List.of(), "What may fail is unknown: " + RedundancySummary.RECOUNTING + ".");
        }
        if (chunks.chunkCount() > 0 && status.disks().stream().anyMatch(DiskStatus::isUnchecked)) {
            return UNCONFIRMED;
        }
        List<Domains> domains = new ArrayList<>();
        String outageCause = "the cluster already has a fault";
        for (Domains layout : Protection.of(map).domains()) {
            FailureDomain kind = layout.kind();
            Function<LogRedundancy.Replica, String> place = one -> domainOf(one, kind, map);
            int data = Math.min(shardsSurvive(status, chunks, layout), log.dataSurvives(place));
            long unwritable =
                    members.stream()
                            .filter(disk -> !disk.health().acceptsShards())
                            .map(kind::nameOf)
                            .distinct()
                            .count();
            long service = Math.min(layout.writesSurvive() - unwritable, log.writesSurvive(place));
            if (kind == FailureDomain.DISK && service <= 0) {
                outageCause =
                        log.writesSurvive(place) <= 0
                                ? "the log would have too few replicas for a write"
                                : "too few disks would accept shards";
            }
            // The effect of a finding, such as a broken link, is not in the map or the log.
            int serviceMax = status.findings().reasons().isEmpty() ? data : 0;
            domains.add(
                    new Domains(kind, layout.count(), data, Math.clamp(service, 0, serviceMax)));
        }
        // A disk under check is subtracted on top of its reported losses, so zero may be too low.
        if (domains.getFirst().dataSurvives() == 0
                && members.size() > 1
                && chunks.lostCount() == 0
                && status.disks().stream().anyMatch(DiskStatus::isCheckingShards)) {
            return UNCONFIRMED;
        }
        String scope =
                DiskAdvice.isOfServers(map)
                        ? ""
                        : " This does not cover the key file, or roles other than disks and brokers.";
        return new Tolerance(
                List.copyOf(domains), describe(domains, chunks, log, outageCause) + scope);
    }

    private static int shardsSurvive(
            ClusterStatus status, RedundancySummary chunks, Domains layout) {
        FailureDomain kind = layout.kind();
        int doubtful =
                (int)
                        status.disks().stream()
                                .filter(Tolerance::isDoubtful)
                                .map(disk -> kind.nameOf(disk.info()))
                                .distinct()
                                .count();
        return chunks.all().stream()
                .filter(level -> !level.settling())
                .filter(level -> !level.lostBackup())
                .mapToInt(level -> Math.max(0, level.survived(kind) - doubtful))
                .reduce(layout.dataSurvives(), Math::min);
    }

    /** The shards of such a disk still count as available. */
    private static boolean isDoubtful(DiskStatus status) {
        DiskInfo disk = status.info();
        return status.isCheckingShards()
                || disk.health() == DiskHealth.SUSPECTED
                || disk.health() == DiskHealth.MAINTENANCE
                || (disk.health() == DiskHealth.DEGRADED && !disk.full());
    }

    /** Brokers that are run separately count as one rack and one datacenter. */
    private static String domainOf(
            LogRedundancy.Replica replica, FailureDomain kind, ClusterMap map) {
        return switch (kind) {
            case DISK -> replica.name();
            case MACHINE -> replica.machine();
            case RACK, DATACENTER ->
                    StandardClass.members(map).stream()
                            .filter(disk -> isOnMachineOf(replica, disk))
                            .map(kind::nameOf)
                            .findFirst()
                            .orElse("");
        };
    }

    /** A metadata disk is not in the cluster map. */
    private static boolean isOnMachineOf(LogRedundancy.Replica replica, DiskInfo disk) {
        Optional<Integer> machine = DiskName.parse(replica.name()).map(DiskName::machine);
        return machine.isPresent()
                && machine.equals(DiskName.parse(disk.id().value()).map(DiskName::machine));
    }

    private static String describe(
            List<Domains> domains, RedundancySummary chunks, LogRedundancy log, String cause) {
        if (chunks.lostCount() > 0) {
            return "Nothing more may fail: some data cannot be read.";
        }
        if (domains.getFirst().count() == 1) {
            return "There is no redundancy: if the disk fails, all data is lost. Add a disk.";
        }
        if (domains.getFirst().dataSurvives() == 0) {
            return (log.replicaLoss() == LogRedundancy.Loss.DATA_LOST ? "The log" : "Some data")
                    + " has no redundancy now: losing one disk can lose acknowledged writes.";
        }
        String data = losses(domains, Domains::dataSurvives);
        String service = losses(domains, Domains::writesSurvive);
        if (service.equals(data)) {
            return "Service and all acknowledged writes survive the loss of " + data + ".";
        }
        return "All acknowledged writes survive the loss of %s, but service %s."
                .formatted(
                        data,
                        service.isEmpty()
                                ? "may stop, because " + cause
                                : "only that of " + service);
    }

    /** Omits racks and datacenters that equal the narrower domains. */
    private static String losses(List<Domains> domains, ToIntFunction<Domains> tolerated) {
        List<String> parts = new ArrayList<>();
        int narrowerCount = 0;
        for (Domains entry : domains) {
            int count = tolerated.applyAsInt(entry);
            if (count > 0
                    && (entry.kind() == FailureDomain.MACHINE || entry.count() != narrowerCount)) {
                parts.add("any " + Protection.counted(count, entry.kind()));
            }
            narrowerCount = entry.count();
        }
        return String.join(" or ", parts);
    }
}
