package io.cyxcloud.runtime.config.sections;

import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Parses the {@code cluster.regions} setting. */
public final class RegionSection {
    private RegionSection() {}

    /** Returns the datacenters of each region. */
    public static Map<String, List<String>> datacenters(CyxConfig.Cluster config) {
        Map<String, List<String>> regions = new TreeMap<>();
        config.regions()
                .forEach((region, text) -> {
                    List<String> datacenterNames =
                            Arrays.stream(text.split("\\+", -1)).map(String::strip).toList();
                    if (datacenterNames.contains("")) {
                        throw new OperatorException(
                                "cluster.regions.%s: expected the names of datacenters, as in dc1+dc2"
                                        .formatted(region));
                    }
                    regions.put(region, datacenterNames);
                });
        return regions;
    }

    /**
     * Returns the unrestricted storage classes, followed by the classes restricted to each region.
     */
    public static List<StorageClass> classes(CyxConfig.Cluster config) {
        return Stream.concat(Stream.of(List.<String>of()), datacenters(config).values().stream())
                .flatMap(datacenterNames ->
                        StorageClass.ALL.stream().map(rules -> rules.within(datacenterNames)))
                .distinct()
                .toList();
    }
}
