package io.cyxcloud.s3.protocol.core;

import io.cyxcloud.events.value.StorageClass;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The regions in which buckets can be located.
 *
 * @param own the endpoint's region, also used for buckets without a location constraint; it spans
 *     all datacenters unless some are listed
 * @param datacenters the datacenters of each region
 * @param strict whether requests must be signed for one of these regions
 */
public record Regions(String own, Map<String, List<String>> datacenters, boolean strict) {
    /**
     * Location constraints that name no region. Clients for other S3-compatible services send
     * "auto", and aws-cli 2 sends "aws-global" if it has no configured region.
     */
    private static final Set<String> PSEUDO_REGIONS = Set.of("auto", "aws-global");

    private static final int NAME_CHARS_MAX = 63;

    /** Creates regions that accept signatures for any region. */
    public Regions(String own, Map<String, List<String>> datacenters) {
        this(own, datacenters, false);
    }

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
        if (name.length() > NAME_CHARS_MAX || !name.matches("[a-z0-9-]+")) {
            throw new IllegalArgumentException(
                    "region " + name + ": expected a-z, 0-9 and hyphens");
        }
    }

    public boolean has(String region) {
        return region.equals(own) || datacenters.containsKey(region);
    }

    /** Returns whether a credential scope may name this region, which may be empty. */
    public boolean acceptsSignatureFor(String region) {
        return strict ? has(region) : region.length() <= NAME_CHARS_MAX;
    }

    /**
     * Returns the location constraint to store for a new bucket; empty for the endpoint's region.
     * SDKs send their own region as the constraint. That selects nothing if there is only one place
     * for data. Where there is a choice, an unknown region must not put data somewhere else.
     *
     * @param requested the constraint in the request, or an empty string
     * @param signedFor the region in the request's credential scope, or null if it has none
     * @throws S3Exception InvalidLocationConstraint
     */
    public String constraint(String requested, @Nullable String signedFor) {
        if (requested.isEmpty() || has(requested)) {
            return requested;
        }
        boolean repeatsClientRegion = datacenters.isEmpty() && requested.equals(signedFor);
        if (!strict && (PSEUDO_REGIONS.contains(requested) || repeatsClientRegion)) {
            return "";
        }
        throw S3Error.INVALID_LOCATION_CONSTRAINT.failure().with("LocationConstraint", requested);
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
