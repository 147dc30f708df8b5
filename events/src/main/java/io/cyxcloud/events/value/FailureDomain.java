package io.cyxcloud.events.value;

import java.util.Collection;

/** The kinds of groups of nodes that fail together, widest first. Each contains the next. */
public enum FailureDomain {
    DATACENTER,
    RACK,
    HOST,
    /** A single node. */
    DISK;

    /** Returns a name that identifies the node's domain among the domains of this kind. */
    public String nameOf(NodeInfo node) {
        NodeLocation at = node.location();
        return switch (this) {
            case DATACENTER -> at.datacenter();
            case RACK -> at.datacenter() + "/" + at.rack();
            case HOST -> at.machine().isEmpty() ? node.id().value() : at.toString();
            case DISK -> node.id().value();
        };
    }

    /** Returns whether both nodes are in the same domain of this kind. */
    public boolean holdsBoth(NodeInfo first, NodeInfo second) {
        NodeLocation a = first.location();
        NodeLocation b = second.location();
        return switch (this) {
            case DATACENTER -> a.datacenter().equals(b.datacenter());
            case RACK -> a.rack().equals(b.rack()) && DATACENTER.holdsBoth(first, second);
            case HOST ->
                    a.machine().isEmpty()
                            ? DISK.holdsBoth(first, second)
                            : a.machine().equals(b.machine()) && RACK.holdsBoth(first, second);
            case DISK -> first.id().equals(second.id());
        };
    }

    /** Returns how many of the nodes are in the same domain of this kind as {@code place}. */
    public int countWith(NodeInfo place, Collection<NodeInfo> nodes) {
        int count = 0;
        for (NodeInfo node : nodes) {
            count += holdsBoth(place, node) ? 1 : 0;
        }
        return count;
    }
}
