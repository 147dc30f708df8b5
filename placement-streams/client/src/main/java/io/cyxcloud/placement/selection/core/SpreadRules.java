package io.cyxcloud.placement.selection.core;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.FailureDomain;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.SpreadLimits;
import io.cyxcloud.events.value.StorageClass;
import java.util.List;

/**
 * Derives the {@link SpreadLimits} of a chunk. They follow from the chunk's scheme and the
 * cluster's members, so they tighten as the cluster grows.
 *
 * <p>A machine holds no more shards than a write can do without. If the members are too few for
 * that, its limit is the lowest that lets the chunk be placed. Racks and datacenters follow the
 * same rule for the schemes that STANDARD uses instead of RS(10,4), if there are at least three of
 * them. Otherwise racks have no limit, and datacenters have the class's own.
 */
public final class SpreadRules {
    /** With fewer domains of a kind, losing one leaves no majority. */
    static final int DOMAINS_MIN = 3;

    private SpreadRules() {}

    /** Returns the limits for the disks that stay in the cluster. */
    public static SpreadLimits limits(ClusterMap map, StorageClass storageClass) {
        return limits(StandardClass.memberTree(map, storageClass), storageClass);
    }

    static SpreadLimits limits(DiskTree members, StorageClass storageClass) {
        RedundancyScheme scheme = storageClass.scheme();
        int total = scheme.totalShards();
        SpreadLimits limits =
                new SpreadLimits(
                        storageClass.perDatacenterMax(members.children().size()), total, total);
        limits = tightened(limits, FailureDomain.MACHINE, members, scheme);
        if (storageClass.isStandard() && !scheme.equals(StorageClass.STANDARD.scheme())) {
            for (FailureDomain kind : List.of(FailureDomain.RACK, FailureDomain.DATACENTER)) {
                if (members.domains(kind).size() >= DOMAINS_MIN) {
                    limits = tightened(limits, kind, members, scheme);
                }
            }
        }
        return limits;
    }

    private static SpreadLimits tightened(
            SpreadLimits limits, FailureDomain kind, DiskTree members, RedundancyScheme scheme) {
        // A chunk that no longer fits is spread over as many disks as are left.
        int slots = Math.min(scheme.totalShards(), members.slots(limits));
        int limit = Math.max(1, scheme.totalShards() - scheme.writeQuorum());
        while (members.slots(limits.with(kind, limit)) < slots) {
            limit++;
        }
        return limits.with(kind, limit);
    }
}
