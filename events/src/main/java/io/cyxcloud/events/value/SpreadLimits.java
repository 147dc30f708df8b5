package io.cyxcloud.events.value;

import java.util.Collection;

/** The most shards of one chunk that a failure domain may hold. A disk holds one. */
public record SpreadLimits(int datacenter, int rack, int machine) {
    public static final SpreadLimits NONE =
            new SpreadLimits(
                    RedundancyScheme.SHARDS_MAX,
                    RedundancyScheme.SHARDS_MAX,
                    RedundancyScheme.SHARDS_MAX);

    /** Returns the limit for one kind of domain. */
    public int of(FailureDomain kind) {
        return switch (kind) {
            case DATACENTER -> datacenter;
            case RACK -> rack;
            case MACHINE -> machine;
            case DISK -> 1;
        };
    }

    /**
     * Returns whether the target may hold a shard of a chunk whose other shards are on these disks.
     */
    public boolean admits(DiskInfo target, Collection<DiskInfo> others) {
        for (FailureDomain kind : FailureDomain.values()) {
            if (kind.countWith(target, others) >= of(kind)) {
                return false;
            }
        }
        return true;
    }

    /** Returns these limits with another one for racks, machines or datacenters. */
    public SpreadLimits with(FailureDomain kind, int limit) {
        return new SpreadLimits(
                kind == FailureDomain.DATACENTER ? limit : datacenter,
                kind == FailureDomain.RACK ? limit : rack,
                kind == FailureDomain.MACHINE ? limit : machine);
    }

    /** Returns these limits, each raised to a number of shards if it is lower. */
    public SpreadLimits atLeast(int limit) {
        return new SpreadLimits(
                Math.max(datacenter, limit), Math.max(rack, limit), Math.max(machine, limit));
    }
}
