package io.cyxcloud.placement.selection.core;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.FailureDomain;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.SpreadLimits;
import io.cyxcloud.events.value.StorageClass;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Chooses STANDARD's scheme for the members of a cluster. All methods are pure.
 *
 * <p>It is RS(10,4) if that can be placed and, unless there is only one machine, writes continue
 * after the loss of any machine. Otherwise it is the Reed-Solomon scheme with the least overhead
 * that keeps a write quorum after the loss of one of the widest failure domains of which there are
 * at least three. With two machines, each must also hold enough shards to read everything.
 */
public final class StandardClass {
    public static final int DATA_SHARDS_MAX = 10;

    /** Lets each of two machines hold all that is needed to read the widest scheme. */
    public static final int PARITY_SHARDS_MAX = 10;

    /**
     * A wide scheme is limited by its smallest disks. It is skipped if it holds less than this part
     * of the data that another scheme holds, so that adding a small disk does not shrink a cluster.
     */
    private static final double USABLE_FRACTION_MIN = 0.75;

    private record Candidate(RedundancyScheme scheme, long usableBytes) {
        double efficiency() {
            return (double) scheme.dataShards() / scheme.totalShards();
        }
    }

    private StandardClass() {}

    /** Returns STANDARD with the scheme for the map's members; RS(10,4) if there are none. */
    public static StorageClass of(ClusterMap map) {
        return fit(map, StorageClass.STANDARD);
    }

    /**
     * Returns STANDARD with the scheme for the members in its region, and any other class
     * unchanged.
     */
    public static StorageClass fit(ClusterMap map, StorageClass storageClass) {
        return storageClass.isStandard()
                ? storageClass.withScheme(scheme(memberTree(map, storageClass)))
                : storageClass;
    }

    /**
     * Returns the disks that determine the scheme. Failed disks count, so that an outage does not
     * change it. Draining disks do not, unless their successor has yet to join.
     */
    public static List<DiskInfo> members(ClusterMap map) {
        return map.disks().stream()
                .filter(disk -> disk.health() != DiskHealth.OFFLINE && disk.capacityBytes() > 0)
                .filter(disk -> !disk.isDraining() || awaitsSuccessor(map, disk))
                .toList();
    }

    /**
     * Returns how many shards of a new chunk the given disks can store within the machines' limit.
     */
    public static int storableShards(ClusterMap map, Predicate<DiskInfo> accepting) {
        int perMachineMax = SpreadRules.limits(map, of(map)).machine();
        return DiskTree.of(map.disks().stream().filter(accepting).toList())
                .slots(SpreadLimits.NONE.with(FailureDomain.MACHINE, perMachineMax));
    }

    private static boolean awaitsSuccessor(ClusterMap map, DiskInfo disk) {
        DiskId successor = disk.successor();
        return successor != null && map.disk(successor).isEmpty();
    }

    static DiskTree memberTree(ClusterMap map, StorageClass storageClass) {
        return DiskTree.of(
                members(map).stream()
                        .filter(disk -> storageClass.allows(disk.location().datacenter()))
                        .toList());
    }

    private static RedundancyScheme scheme(DiskTree members) {
        RedundancyScheme preferred = StorageClass.STANDARD.scheme();
        int diskCount = members.disks().size();
        if (diskCount == 0 || fitsPreferred(members)) {
            return preferred;
        }
        if (diskCount < SpreadRules.DOMAINS_MIN) {
            return RedundancyScheme.reedSolomon(1, diskCount - 1);
        }
        List<Candidate> candidates = candidates(members);
        long usableBytesMax =
                candidates.stream().mapToLong(Candidate::usableBytes).max().orElseThrow();
        return candidates.stream()
                .filter(candidate ->
                        candidate.usableBytes() >= usableBytesMax * USABLE_FRACTION_MIN)
                .max(
                        Comparator.comparingDouble(Candidate::efficiency)
                                .thenComparingInt(candidate -> candidate.scheme().parityShards()))
                .orElseThrow()
                .scheme();
    }

    private static boolean fitsPreferred(DiskTree members) {
        RedundancyScheme scheme = StorageClass.STANDARD.scheme();
        SpreadLimits limits = SpreadRules.limits(members, StorageClass.STANDARD);
        return members.slots(limits) >= scheme.totalShards()
                && (members.domains(FailureDomain.MACHINE).size() == 1
                        || scheme.totalShards() - limits.machine() >= scheme.writeQuorum());
    }

    /** Returns the schemes that survive what they must. RS(1,2) always does with three disks. */
    private static List<Candidate> candidates(DiskTree members) {
        FailureDomain widest =
                Arrays.stream(FailureDomain.values())
                        .filter(kind -> members.domains(kind).size() >= SpreadRules.DOMAINS_MIN)
                        .findFirst()
                        .orElseThrow();
        boolean twoMachines = members.domains(FailureDomain.MACHINE).size() == 2;
        List<Candidate> candidates = new ArrayList<>();
        for (int k = 1; k <= DATA_SHARDS_MAX; k++) {
            for (int m = 2; m <= PARITY_SHARDS_MAX; m++) {
                SpreadLimits required =
                        SpreadLimits.NONE
                                .with(FailureDomain.MACHINE, twoMachines ? m : k + m)
                                .with(widest, m - 1);
                RedundancyScheme scheme = RedundancyScheme.reedSolomon(k, m);
                // RS(10,4) has its own rules for datacenters and racks, and did not fit.
                if (members.slots(required) >= k + m
                        && !scheme.equals(StorageClass.STANDARD.scheme())) {
                    SpreadLimits limits =
                            SpreadRules.limits(members, StorageClass.STANDARD.withScheme(scheme));
                    candidates.add(new Candidate(scheme, members.usableBytes(scheme, limits)));
                }
            }
        }
        return candidates;
    }
}
