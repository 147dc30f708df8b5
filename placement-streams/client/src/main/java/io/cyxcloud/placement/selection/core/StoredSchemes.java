package io.cyxcloud.placement.selection.core;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.placement.api.query.ChunkCoding;
import io.cyxcloud.placement.api.query.ChunkCount;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * How much data is stored in which scheme, and which of it is due for re-encoding.
 *
 * @param entries one per coding, the least redundant first
 */
public record StoredSchemes(List<Entry> entries) {
    /**
     * The chunks of one coding.
     *
     * @param dataBytes their size without parity
     * @param outdated whether new chunks of the class and region get another scheme
     */
    public record Entry(ChunkCoding coding, long dataBytes, boolean outdated) {}

    private static final Comparator<Entry> ORDER =
            Comparator.<Entry>comparingInt(
                            entry -> entry.coding().scheme().family().lossesSurvived())
                    .thenComparing(entry -> entry.coding().toString());

    public StoredSchemes {
        entries = List.copyOf(entries);
    }

    /** Sums chunk counts. Chunks that have never reached their write quorum hold no data. */
    public static StoredSchemes of(ClusterMap map, List<ChunkCount> counts) {
        Map<ChunkCoding, Long> bytes = new HashMap<>();
        for (ChunkCount count : counts) {
            if (count.settling()
                    ? count.availableCount() >= count.coding().scheme().writeQuorum()
                    : !count.lostBackup()) {
                bytes.merge(count.coding(), count.dataBytes(), Long::sum);
            }
        }
        bytes.remove(ChunkCoding.UNKNOWN);
        return new StoredSchemes(
                bytes.entrySet().stream()
                        .map(sum ->
                                new Entry(
                                        sum.getKey(),
                                        sum.getValue(),
                                        !target(map, sum.getKey())
                                                .scheme()
                                                .equals(sum.getKey().scheme())))
                        .sorted(ORDER)
                        .toList());
    }

    /** Returns the rules with which chunks of this class and region are written now. */
    public static StorageClass target(ClusterMap map, ChunkCoding coding) {
        return StandardClass.fit(map, coding.placementRules());
    }

    public List<Entry> outdated() {
        return entries.stream().filter(Entry::outdated).toList();
    }

    /** Returns the bytes that are still to be re-encoded, without parity. */
    public long bytesLeft() {
        return outdated().stream().mapToLong(Entry::dataBytes).sum();
    }
}
