package io.cyxcloud.s3.protocol.core;

import io.cyxcloud.events.value.StorageClass;
import java.util.List;
import java.util.Map;

/**
 * The regions in which buckets can be located.
 *
 * @param own the endpoint's region, also used for buckets without a location constraint; it spans
 *     all datacenters unless some are listed
 * @param datacenters the datacenters of each region
 */
public record Regions(String own, Map<String, List<String>> datacenters) {
    public Regions {
        datacenters = Map.copyOf(datacenters);
        check(own);
        datacenters.forEach((name, regionDatacenters) -> {
            check(name);
            if (regionDatacenters.isEmpty()) {
                throw new IllegalArgumentException("region " + name + ": no datacenters");
            }
        });
    }

    /** Returns a configuration with only the endpoint's region. */
    public static Regions of(String own) {
        return new Regions(own, Map.of());
    }

    private static void check(String name) {
        if (!name.matches("[a-z0-9-]{1,63}")) {
            throw new IllegalArgumentException(
                    "region " + name + ": expected a-z, 0-9 and hyphens");
        }
    }

    public boolean has(String region) {
        return region.equals(own) || datacenters.containsKey(region);
    }

    /**
     * Returns a bucket's region.
     *
     * @param constraint the bucket's location constraint, or an empty string
     */
    public String regionOf(String constraint) {
        return constraint.isEmpty() ? own : constraint;
    }

    /**
     * Restricts a storage class to the datacenters of a bucket's region.
     *
     * @throws S3Exception ServiceUnavailable if the region is not configured
     */
    public StorageClass bind(StorageClass rules, String constraint) {
        String region = regionOf(constraint);
        if (!has(region)) {
            throw S3Error.SERVICE_UNAVAILABLE.failure(
                    "This endpoint does not know the datacenters of the bucket's region, %s."
                                    .formatted(region)
                            + " Add them to cluster.regions.");
        }
        return rules.within(datacenters.getOrDefault(region, List.of()));
    }
}
