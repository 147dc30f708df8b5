package io.cyxcloud.placement.selection.core;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.FailureDomain;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.SpreadLimits;
import io.cyxcloud.events.value.StorageClass;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * What STANDARD provides on a cluster whose members are all up and whose chunks are fully
 * redundant. It covers the shards only, so it is one input to the statement of what may fail.
 *
 * @param scheme the scheme of new writes, such as {@code RS(2,2)}
 * @param rawBytes the capacity of all members, with each shared file system counted once
 * @param usableBytes how much data fits with all its shards
 * @param domains one entry per kind of failure domain, from disks to datacenters
 * @param sharedFileSystems the groups of disks that share a file system, and so fail together
 */
public record Protection(
        String scheme,
        long rawBytes,
        long usableBytes,
        List<Domains> domains,
        List<List<String>> sharedFileSystems) {
    /**
     * The tolerance for one kind of failure domain.
     *
     * @param count how many the cluster has
     * @param dataSurvives how many may be lost with all data still readable
     * @param writesSurvive how many may be lost with writes still accepted
     */
    public record Domains(FailureDomain kind, int count, int dataSurvives, int writesSurvive) {}

    public Protection {
        domains = List.copyOf(domains);
        sharedFileSystems = List.copyOf(sharedFileSystems);
    }

    /** Describes the protection of new data. */
    public static Protection of(ClusterMap map) {
        return of(map, DiskInfo::capacityBytes);
    }

    /**
     * Like {@link #of(ClusterMap)}, given the bytes that shards may take on each disk's file
     * system.
     */
    public static Protection of(ClusterMap map, ToLongFunction<DiskInfo> capacityBytes) {
        StorageClass standard = StandardClass.of(map);
        RedundancyScheme scheme = standard.scheme();
        DiskTree members = StandardClass.memberTree(map, standard);
        SpreadLimits limits = SpreadRules.limits(members, standard);
        DiskTree space =
                DiskTree.of(
                        members.disks().stream().map(disk -> sized(disk, capacityBytes)).toList());
        FaultTolerance tolerance = FaultTolerance.of(map, standard);
        List<Domains> domains = new ArrayList<>();
        for (FailureDomain kind : List.of(FailureDomain.values()).reversed()) {
            domains.add(
                    new Domains(
                            kind,
                            members.domains(kind).size(),
                            tolerance.of(kind),
                            writesSurvive(members, kind, scheme.writeQuorum(), limits.machine())));
        }
        return new Protection(
                scheme.family().label(),
                Math.round(space.capacityBytes()),
                space.usableBytes(scheme, limits),
                domains,
                sharedFileSystems(members.disks()));
    }

    private static DiskInfo sized(DiskInfo disk, ToLongFunction<DiskInfo> bytes) {
        return new DiskInfo(
                disk.id(),
                disk.location(),
                disk.endpoint(),
                bytes.applyAsLong(disk),
                disk.health());
    }

    /** Returns the tolerance for one kind of failure domain. */
    public Domains of(FailureDomain kind) {
        return domains.stream().filter(entry -> entry.kind() == kind).findFirst().orElseThrow();
    }

    /** Describes the scheme and the capacity, one sentence per line. */
    public List<String> lines() {
        int disks = of(FailureDomain.DISK).count();
        if (disks == 0) {
            return List.of("There are no disks yet.");
        }
        List<String> lines = new ArrayList<>();
        lines.add(
                "STANDARD is %s on %s of %s: %s usable."
                        .formatted(
                                scheme,
                                counted(disks, FailureDomain.DISK),
                                counted(of(FailureDomain.MACHINE).count(), FailureDomain.MACHINE),
                                sizeText(usableBytes)));
        for (List<String> nodes : sharedFileSystems) {
            lines.add(
                    String.join(", ", nodes)
                            + " share one file system: they fail together, and its capacity is counted once.");
        }
        return List.copyOf(lines);
    }

    private static String sizeText(long bytes) {
        int power = Math.clamp((Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes)) / 10, 2, 5);
        return String.format(
                Locale.ROOT, "%.1f %ciB", bytes / Math.pow(1_024, power), " KMGTP".charAt(power));
    }

    /** Returns text such as {@code 2 disks}. */
    public static String counted(int count, FailureDomain kind) {
        return Plural.of(count, noun(kind));
    }

    /** Returns the users' term for a failure domain. */
    public static String noun(FailureDomain kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    /**
     * Writers exceed the limits of racks and datacenters if they must, but not that of machines.
     */
    private static int writesSurvive(
            DiskTree members, FailureDomain kind, int quorum, int perMachineMax) {
        SpreadLimits limits = SpreadLimits.NONE.with(FailureDomain.MACHINE, perMachineMax);
        int spareSlots = members.slots(limits) - quorum;
        if (kind != FailureDomain.DISK) {
            return FaultTolerance.toleratedFailures(
                    members.domains(kind).stream().map(domain -> domain.slots(limits)).toList(),
                    spareSlots);
        }
        // A machine loses slots only after its surplus disks, so the smallest machines are the
        // worst
        // case.
        List<Integer> slotsLost = new ArrayList<>();
        members.domains(FailureDomain.MACHINE).stream()
                .map(machine -> machine.disks().size())
                .sorted()
                .forEach(size -> {
                    for (int left = size; left > 0; left--) {
                        slotsLost.add(left > perMachineMax ? 0 : 1);
                    }
                });
        int count = 0;
        while (count < slotsLost.size() && slotsLost.get(count) <= spareSlots) {
            spareSlots -= slotsLost.get(count++);
        }
        return count;
    }

    private static List<List<String>> sharedFileSystems(List<DiskInfo> members) {
        Map<DiskLocation, List<String>> groups = new LinkedHashMap<>();
        for (DiskInfo disk : members) {
            if (!disk.location().fileSystem().isEmpty()) {
                groups.computeIfAbsent(disk.location(), _ -> new ArrayList<>())
                        .add(disk.id().value());
            }
        }
        return groups.values().stream()
                .filter(nodes -> nodes.size() > 1)
                .map(List::copyOf)
                .toList();
    }
}
