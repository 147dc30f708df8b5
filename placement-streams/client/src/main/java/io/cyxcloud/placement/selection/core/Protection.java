package io.cyxcloud.placement.selection.core;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.FailureDomain;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.NodeLocation;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.SpreadLimits;
import io.cyxcloud.events.value.StorageClass;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * What STANDARD provides on a cluster whose members are all up and whose chunks are fully
 * redundant. The banner, the status and the console show it. It covers the shards only, not the
 * event log.
 *
 * @param scheme the scheme of new writes, such as {@code RS(2,2)}
 * @param rawBytes the capacity of all members, with each shared file system counted once
 * @param usableBytes how much data fits with all its shards
 * @param domains one entry per kind of failure domain, from disks to datacenters
 * @param sharedFileSystems the groups of nodes that share a file system, and so fail together
 * @param earlierSchemes the other schemes in which data is still stored
 */
public record Protection(
        String scheme,
        long rawBytes,
        long usableBytes,
        List<Domains> domains,
        List<List<String>> sharedFileSystems,
        List<String> earlierSchemes) {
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
        earlierSchemes = List.copyOf(earlierSchemes);
    }

    /** Describes the protection of new data. */
    public static Protection of(ClusterMap map) {
        return of(map, List.of());
    }

    /**
     * Describes the protection of all data.
     *
     * @param storedSchemes the schemes of STANDARD in which data is stored; the weakest counts
     */
    public static Protection of(ClusterMap map, Collection<RedundancyScheme> storedSchemes) {
        StorageClass standard = StandardClass.of(map);
        RedundancyScheme scheme = standard.scheme();
        NodeTree members = StandardClass.memberTree(map, standard);
        SpreadLimits limits = SpreadRules.limits(members, standard);
        List<RedundancyScheme> earlier =
                storedSchemes.stream().filter(other -> !other.equals(scheme)).distinct().toList();
        List<FaultTolerance> tolerances =
                Stream.concat(Stream.of(scheme), earlier.stream())
                        .map(stored -> FaultTolerance.of(map, standard.withScheme(stored)))
                        .toList();
        List<Domains> domains = new ArrayList<>();
        for (FailureDomain kind : List.of(FailureDomain.values()).reversed()) {
            domains.add(
                    new Domains(
                            kind,
                            members.domains(kind).size(),
                            tolerances.stream().mapToInt(one -> one.of(kind)).min().orElseThrow(),
                            writesSurvive(members, kind, scheme.writeQuorum(), limits.host())));
        }
        return new Protection(
                scheme.family().label(),
                Math.round(members.capacityBytes()),
                members.usableBytes(scheme, limits),
                domains,
                sharedFileSystems(members.nodes()),
                earlier.stream().map(other -> other.family().label()).sorted().toList());
    }

    /** Returns the tolerance for one kind of failure domain. */
    public Domains of(FailureDomain kind) {
        return domains.stream().filter(entry -> entry.kind() == kind).findFirst().orElseThrow();
    }

    /** Returns the description as sentences, one per line. */
    public List<String> lines() {
        int disks = of(FailureDomain.DISK).count();
        if (disks == 0) {
            return List.of("There are no disks yet.");
        }
        List<String> lines = new ArrayList<>();
        lines.add(
                "STANDARD is %s on %s of %s: %s usable of %s."
                        .formatted(
                                scheme,
                                counted(disks, FailureDomain.DISK),
                                counted(of(FailureDomain.HOST).count(), FailureDomain.HOST),
                                sizeText(usableBytes),
                                sizeText(rawBytes)));
        if (disks == 1) {
            lines.add("There is no redundancy: if the disk fails, all data is lost. Add a disk.");
        } else {
            String data = losses(Domains::dataSurvives);
            String writes = losses(Domains::writesSurvive);
            lines.add(
                    data.isEmpty()
                            ? "Some data has no redundancy: it is lost if one disk fails."
                            : "Data survives the loss of " + data + ".");
            lines.add(
                    writes.isEmpty()
                            ? "Writes need every disk."
                            : "Writes continue after the loss of " + writes + ".");
        }
        for (List<String> nodes : sharedFileSystems) {
            lines.add(
                    String.join(", ", nodes)
                            + " share one file system: they fail together, and its capacity is counted once.");
        }
        if (!earlierSchemes.isEmpty()) {
            lines.add(
                    "Older data is still stored as "
                            + String.join(", ", earlierSchemes)
                            + " until it is re-encoded.");
        }
        return lines;
    }

    /** Lists the tolerated losses, without kinds whose domains equal those of the narrower kind. */
    private String losses(ToIntFunction<Domains> tolerated) {
        List<String> parts = new ArrayList<>();
        int narrowerCount = 0;
        for (Domains entry : domains) {
            int count = tolerated.applyAsInt(entry);
            if (count > 0 && entry.count() != narrowerCount) {
                parts.add("any " + counted(count, entry.kind()));
            }
            narrowerCount = entry.count();
        }
        return String.join(" or ", parts);
    }

    private static String sizeText(long bytes) {
        int power = Math.clamp((Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes)) / 10, 2, 5);
        return String.format(
                Locale.ROOT, "%.1f %ciB", bytes / Math.pow(1_024, power), " KMGTP".charAt(power));
    }

    private static String counted(int count, FailureDomain kind) {
        return count + " " + kind.name().toLowerCase(Locale.ROOT) + (count == 1 ? "" : "s");
    }

    /** Writers exceed the limits of racks and datacenters if they must, but not that of hosts. */
    private static int writesSurvive(
            NodeTree members, FailureDomain kind, int quorum, int perHostMax) {
        SpreadLimits limits = SpreadLimits.NONE.with(FailureDomain.HOST, perHostMax);
        int spareSlots = members.slots(limits) - quorum;
        if (kind != FailureDomain.DISK) {
            return FaultTolerance.toleratedFailures(
                    members.domains(kind).stream().map(domain -> domain.slots(limits)).toList(),
                    spareSlots);
        }
        // A host loses slots only after its surplus disks, so the smallest hosts are the worst
        // case.
        List<Integer> slotsLost = new ArrayList<>();
        members.domains(FailureDomain.HOST).stream()
                .map(host -> host.nodes().size())
                .sorted()
                .forEach(size -> {
                    for (int left = size; left > 0; left--) {
                        slotsLost.add(left > perHostMax ? 0 : 1);
                    }
                });
        int count = 0;
        while (count < slotsLost.size() && slotsLost.get(count) <= spareSlots) {
            spareSlots -= slotsLost.get(count++);
        }
        return count;
    }

    private static List<List<String>> sharedFileSystems(List<NodeInfo> members) {
        Map<NodeLocation, List<String>> groups = new LinkedHashMap<>();
        for (NodeInfo node : members) {
            if (!node.location().fileSystem().isEmpty()) {
                groups.computeIfAbsent(node.location(), _ -> new ArrayList<>())
                        .add(node.id().value());
            }
        }
        return groups.values().stream()
                .filter(nodes -> nodes.size() > 1)
                .map(List::copyOf)
                .toList();
    }
}
