package io.cyxcloud.events.value;

/**
 * The physical location of a node. Failures are assumed to be correlated within a rack and within a
 * datacenter.
 */
public record NodeLocation(String datacenter, String rack) {
    @Override
    public String toString() {
        return datacenter + "/" + rack;
    }
}
