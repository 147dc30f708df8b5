package io.cyxcloud.repair.core;

import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.repair.row.RepairRow;
import java.util.BitSet;

/** How soon a chunk must be repaired, based on its available shards. Most urgent first. */
public enum Urgency {
    /** The next loss may lose data (k shards are available). All other repairs wait. */
    LAST(0),
    /** The chunk tolerates no more losses than it would with only the write quorum available. */
    URGENT(1),
    /**
     * The chunk is at or below the scheme's repair threshold. Also applies to a lost chunk with a
     * shard that its local group can still rebuild.
     */
    SOON(2),
    /** The chunk is above the repair threshold, so a failed disk is given time to return. */
    PATIENT(3),
    /** No shard is missing, but some must move to other disks. */
    MOVE(4);

    private final int rank;

    Urgency(int rank) {
        this.rank = rank;
    }

    /**
     * Returns the rank, where 0 is most urgent. Ranks are part of store keys and must not change.
     */
    public int rank() {
        return rank;
    }

    /** Returns whether any shard of the chunk can be rebuilt or moved. */
    public static boolean isActionable(RepairRow row) {
        return row.layout().scheme().isDecodable(row.availableShards())
                || !row.rebuildable().isEmpty();
    }

    /** Returns the urgency of a chunk for which {@link #isActionable} holds. */
    public static Urgency of(RepairRow row) {
        if (row.missing().isEmpty()) {
            return MOVE;
        }
        BitSet available = row.availableShards();
        RedundancyScheme scheme = row.layout().scheme();
        return scheme.isDecodable(available) ? of(scheme, available) : SOON;
    }

    /** Returns the urgency of a decodable chunk, given the indexes of its available shards. */
    public static Urgency of(RedundancyScheme scheme, BitSet available) {
        int survived = scheme.lossesSurvived(available);
        if (survived < 0) {
            throw new IllegalArgumentException(
                    "cannot rebuild from the available shards " + available);
        }
        if (survived == 0) {
            return LAST;
        }
        if (survived <= scheme.lossesSurvivedByAny(scheme.writeQuorum())) {
            return URGENT;
        }
        return survived <= scheme.lossesSurvivedByAny(scheme.repairThreshold()) ? SOON : PATIENT;
    }
}
