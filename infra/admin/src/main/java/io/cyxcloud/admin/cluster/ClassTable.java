package io.cyxcloud.admin.cluster;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.placement.selection.core.FaultTolerance;
import io.cyxcloud.placement.selection.core.StandardClass;
import io.cyxcloud.runtime.json.EventJson;
import java.util.List;
import java.util.Locale;

/** Describes the failures that each storage class tolerates with a cluster map. Pure. */
final class ClassTable {
    private ClassTable() {}

    /** A storage class and its fault tolerance. */
    record ClassRow(String name, String scheme, FaultTolerance survives) {
        static List<ClassRow> of(ClusterMap map, List<StorageClass> classes) {
            return classes.stream()
                    .map(named -> StandardClass.fit(map, named))
                    .map(rules ->
                            new ClassRow(
                                    rules.label(),
                                    rules.scheme().family().label(),
                                    FaultTolerance.of(map, rules)))
                    .toList();
        }
    }

    static ClusterApi.Rows of(ClusterMap map, List<StorageClass> classes) {
        return new ClusterApi.Rows(
                ClassRow.of(map, classes).stream().map(EventJson::render).toList(),
                table(map, classes));
    }

    /** Formats a table with one row per storage class. */
    static String table(ClusterMap map, List<StorageClass> classes) {
        int width = classes.stream().mapToInt(rules -> rules.label().length()).max().orElse(0) + 2;
        StringBuilder out = new StringBuilder();
        out.append(padded("class", width))
                .append(
                        "scheme       any disks  any machines  any racks  any datacenters  most in a"
                                + " datacenter\n");
        for (StorageClass named : classes) {
            StorageClass rules = StandardClass.fit(map, named);
            FaultTolerance survival = FaultTolerance.of(map, rules);
            String scheme = rules.scheme().family().label();
            out.append(padded(rules.label(), width))
                    .append(
                            survival.rejectionReason().isEmpty()
                                    ? String.format(
                                            Locale.ROOT,
                                            "%-12s %-10d %-13d %-10d %-16d %d of %d%n",
                                            scheme,
                                            survival.disks(),
                                            survival.machines(),
                                            survival.racks(),
                                            survival.datacenters(),
                                            survival.datacenterShardsMax(),
                                            rules.scheme().totalShards())
                                    : String.format(
                                            Locale.ROOT,
                                            "%-12s refused: %s%n",
                                            scheme,
                                            survival.rejectionReason()));
        }
        return out.toString();
    }

    private static String padded(String text, int width) {
        return text + " ".repeat(width - text.length());
    }
}
