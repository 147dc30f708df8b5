package io.cyxcloud.placement.selection.core;

import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.StorageClass;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Nodes grouped by datacenter and rack, with the capacity of each group. Datacenters and racks are
 * sorted by name.
 */
record NodeTree(List<Datacenter> datacenters) {
    record Datacenter(String name, double capacityBytes, int size, List<Rack> racks) {}

    /**
     * A rack. {@code name} includes the datacenter, so equally named racks in different datacenters
     * are distinct.
     */
    record Rack(String name, double capacityBytes, List<NodeInfo> nodes) {}

    static NodeTree of(List<NodeInfo> nodes) {
        return new NodeTree(
                group(nodes, node -> node.location().datacenter()).entrySet().stream()
                        .map(entry -> datacenter(entry.getKey(), entry.getValue()))
                        .toList());
    }

    /** Returns the subtree of the datacenters that the storage class allows. */
    NodeTree allowedBy(StorageClass storageClass) {
        return storageClass.datacenters().isEmpty()
                ? this
                : new NodeTree(
                        datacenters.stream().filter(at -> storageClass.allows(at.name())).toList());
    }

    int size() {
        return datacenters.stream().mapToInt(Datacenter::size).sum();
    }

    private static Datacenter datacenter(String name, List<NodeInfo> nodes) {
        List<Rack> racks =
                group(nodes, node -> node.location().toString()).entrySet().stream()
                        .map(entry ->
                                new Rack(
                                        entry.getKey(),
                                        capacity(entry.getValue()),
                                        entry.getValue()))
                        .toList();
        return new Datacenter(name, capacity(nodes), nodes.size(), racks);
    }

    private static Map<String, List<NodeInfo>> group(
            List<NodeInfo> nodes, Function<NodeInfo, String> classifier) {
        return nodes.stream()
                .collect(Collectors.groupingBy(classifier, TreeMap::new, Collectors.toList()));
    }

    private static double capacity(List<NodeInfo> nodes) {
        return nodes.stream().mapToDouble(NodeInfo::capacityBytes).sum();
    }
}
