package io.cyxcloud.tools.transfer.core;

import java.util.Collection;
import java.util.List;

/**
 * The changes that make a target a mirror of a source.
 *
 * @param copies items that are missing or outdated at the target
 * @param surplus items that exist only at the target, except for the abandoned ones
 * @param abandoned the partial files of downloads that were killed
 * @param sameCount the number of up-to-date items
 */
public record MirrorPlan(
        Collection<TransferItem> copies,
        Collection<TransferItem> surplus,
        Collection<TransferItem> abandoned,
        int sameCount) {
    /** Returns the plan of a mirror that leaves the surplus in place. */
    public MirrorPlan withoutSurplus() {
        return new MirrorPlan(copies, List.of(), abandoned, sameCount);
    }

    public long copyBytes() {
        return copies.stream().mapToLong(TransferItem::sizeBytes).sum();
    }
}
