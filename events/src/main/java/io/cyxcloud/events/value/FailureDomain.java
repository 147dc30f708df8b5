package io.cyxcloud.events.value;

import java.util.Collection;

/** The kinds of groups of disks that fail together, widest first. Each contains the next. */
public enum FailureDomain {
    DATACENTER,
    RACK,
    MACHINE,
    /** A single disk. */
    DISK;

    /** Returns a name that identifies the disk's domain among the domains of this kind. */
    public String nameOf(DiskInfo disk) {
        DiskLocation at = disk.location();
        return switch (this) {
            case DATACENTER -> at.datacenter();
            case RACK -> at.datacenter() + "/" + at.rack();
            case MACHINE -> at.machine().isEmpty() ? disk.id().value() : at.toString();
            case DISK -> disk.id().value();
        };
    }

    /** Returns whether both disks are in the same domain of this kind. */
    public boolean holdsBoth(DiskInfo first, DiskInfo second) {
        DiskLocation a = first.location();
        DiskLocation b = second.location();
        return switch (this) {
            case DATACENTER -> a.datacenter().equals(b.datacenter());
            case RACK -> a.rack().equals(b.rack()) && DATACENTER.holdsBoth(first, second);
            case MACHINE ->
                    a.machine().isEmpty()
                            ? DISK.holdsBoth(first, second)
                            : a.machine().equals(b.machine()) && RACK.holdsBoth(first, second);
            case DISK -> first.id().equals(second.id());
        };
    }

    /** Returns how many of the disks are in the same domain of this kind as {@code place}. */
    public int countWith(DiskInfo place, Collection<DiskInfo> disks) {
        int count = 0;
        for (DiskInfo disk : disks) {
            count += holdsBoth(place, disk) ? 1 : 0;
        }
        return count;
    }
}
