package io.cyxcloud.events.value;

import java.util.List;

/**
 * A named redundancy scheme with placement constraints. The scheme of STANDARD depends on the
 * cluster: writers replace {@link #STANDARD} with the variant that fits the current members.
 *
 * @param name S3 storage class name, such as {@code STANDARD}
 * @param perDatacenterMaxWide maximum shards per datacenter with at least {@code datacentersWide}
 *     datacenters
 * @param perDatacenterMaxNarrow maximum shards per datacenter with at least 3 but fewer than {@code
 *     datacentersWide} datacenters; with fewer than 3 there is no limit
 * @param datacentersMin minimum number of datacenters needed to place the class
 * @param datacentersWide number of datacenters from which the wide limit applies
 * @param datacenters sorted names of the datacenters that may store shards; empty for all
 */
public record StorageClass(
        String name,
        RedundancyScheme scheme,
        int perDatacenterMaxWide,
        int perDatacenterMaxNarrow,
        int datacentersMin,
        int datacentersWide,
        List<String> datacenters) {
    private static final int DATACENTERS_WIDE = 4;
    private static final int DATACENTERS_NARROW = 3;

    public static final StorageClass STANDARD =
            new StorageClass("STANDARD", RedundancyScheme.RS_10_4, 4, 6, 1);
    public static final StorageClass GEO =
            new StorageClass("GEO", RedundancyScheme.RS_8_4, 4, 4, 3);
    public static final StorageClass COMPACT =
            new StorageClass("COMPACT", RedundancyScheme.RS_4_2, 2, 2, 1);

    /**
     * Rebuilds a single lost shard from six others. With six or more datacenters, each stores at
     * most three of the sixteen shards, a loss that the code always tolerates.
     */
    public static final StorageClass LOCAL =
            new StorageClass("LOCAL", RedundancyScheme.LRC_12_2_2, 3, 6, 1, 6, List.of());

    public static final List<StorageClass> ALL = List.of(STANDARD, GEO, COMPACT, LOCAL);

    public StorageClass {
        datacenters = datacenters.stream().distinct().sorted().toList();
        int total = scheme.totalShards();
        if (datacentersWide < DATACENTERS_NARROW
                || perDatacenterMaxWide * datacentersWide < total
                || perDatacenterMaxNarrow * DATACENTERS_NARROW < total) {
            throw new IllegalArgumentException(
                    name + ": the per-datacenter limits are too low for " + total + " shards");
        }
    }

    /** Creates a class whose wide limit applies from four datacenters. */
    public StorageClass(
            String name,
            RedundancyScheme scheme,
            int perDatacenterMaxWide,
            int perDatacenterMaxNarrow,
            int datacentersMin) {
        this(
                name,
                scheme,
                perDatacenterMaxWide,
                perDatacenterMaxNarrow,
                datacentersMin,
                DATACENTERS_WIDE,
                List.of());
    }

    /**
     * Returns the rules that a chunk was placed with. A class unknown to this software has no
     * per-datacenter limits.
     */
    public static StorageClass of(String name, RedundancyScheme scheme, List<String> datacenters) {
        int total = scheme.totalShards();
        return ALL.stream()
                .filter(known -> known.name.equals(name))
                .findFirst()
                .orElseGet(() -> new StorageClass(name, scheme, total, total, 1))
                .withScheme(scheme)
                .within(datacenters);
    }

    /**
     * Returns this class with the given scheme. The fixed per-datacenter limits apply only to the
     * class's own scheme.
     */
    public StorageClass withScheme(RedundancyScheme other) {
        if (other.equals(scheme)) {
            return this;
        }
        if (isStandard() && other.equals(STANDARD.scheme)) {
            return STANDARD.within(datacenters);
        }
        int total = other.totalShards();
        return new StorageClass(name, other, total, total, 1).within(datacenters);
    }

    /** Returns whether this is STANDARD, with any scheme and in any region. */
    public boolean isStandard() {
        return name.equals(STANDARD.name);
    }

    /**
     * Returns this class restricted to the given datacenters, or unrestricted if the list is empty.
     */
    public StorageClass within(List<String> others) {
        return new StorageClass(
                name,
                scheme,
                perDatacenterMaxWide,
                perDatacenterMaxNarrow,
                datacentersMin,
                datacentersWide,
                others);
    }

    /** Returns whether the datacenter may store shards. */
    public boolean allows(String datacenter) {
        return datacenters.isEmpty() || datacenters.contains(datacenter);
    }

    /**
     * Returns the display name, including any datacenter restriction, such as {@code
     * STANDARD@dc1+dc2}.
     */
    public String label() {
        return datacenters.isEmpty() ? name : name + "@" + String.join("+", datacenters);
    }

    /** Returns the maximum shards per datacenter for a number of datacenters. */
    public int perDatacenterMax(int datacenterCount) {
        if (datacenterCount >= datacentersWide) {
            return perDatacenterMaxWide;
        }
        return datacenterCount >= DATACENTERS_NARROW
                ? perDatacenterMaxNarrow
                : scheme.totalShards();
    }
}
