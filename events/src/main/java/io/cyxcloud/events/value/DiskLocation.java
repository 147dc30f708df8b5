package io.cyxcloud.events.value;

/**
 * The physical location of a disk. Failures are assumed to be correlated within a machine, within a
 * rack and within a datacenter.
 *
 * @param machine name of the machine; empty if the disk is its own machine
 * @param fileSystem name of a file system that the disk shares with other disks of the same machine
 *     name, whose capacity is counted once; empty if it shares none
 */
public record DiskLocation(String datacenter, String rack, String machine, String fileSystem) {
    /** Creates the location of a disk that is its own machine. */
    public DiskLocation(String datacenter, String rack) {
        this(datacenter, rack, "", "");
    }

    @Override
    public String toString() {
        return datacenter + "/" + rack + (machine.isEmpty() ? "" : "/" + machine);
    }
}
