package io.cyxcloud.events.value;

/**
 * The physical location of a node. Failures are assumed to be correlated within a machine, within a
 * rack and within a datacenter.
 *
 * @param machine name of the machine; empty if the node is its own machine
 * @param fileSystem name of a file system that the node shares with other nodes of the same machine
 *     name, whose capacity is counted once; empty if it shares none
 */
public record NodeLocation(String datacenter, String rack, String machine, String fileSystem) {
    /** Creates the location of a node that is its own machine. */
    public NodeLocation(String datacenter, String rack) {
        this(datacenter, rack, "", "");
    }

    @Override
    public String toString() {
        return datacenter + "/" + rack + (machine.isEmpty() ? "" : "/" + machine);
    }
}
