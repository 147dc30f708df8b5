package io.cyxcloud.placement.row;

/**
 * The generations of a stream that has been claimed for re-encoding.
 *
 * @param current the generation that readers use
 * @param latest the highest generation that was claimed
 * @param claim the claim of the latest generation while it is being written; otherwise 0
 * @param deleteMs when to delete the shards of obsolete generations, Unix ms; 0 if there are none
 * @param deleteRoundCount consecutive rounds of delete commands sent for those shards
 */
public record GenerationsRow(
        int current, int latest, long claim, long deleteMs, int deleteRoundCount) {
    /** The state of a stream that was never claimed. */
    public static final GenerationsRow ORIGINAL = new GenerationsRow(0, 0, 0, 0, 0);

    /**
     * Returns whether a generation was replaced or abandoned, which is final. One that this log has
     * not claimed is kept, because it may be the only copy after the log was restored.
     */
    public boolean isObsolete(int generation) {
        return generation != current
                && (generation < latest || (generation == latest && claim == 0));
    }

    public GenerationsRow withDeletion(long dueMs, int roundCount) {
        return new GenerationsRow(current, latest, claim, dueMs, roundCount);
    }
}
