package io.cyxcloud.tools.transfer.core;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/**
 * The changes that make a target a mirror of a source.
 *
 * @param copies items that are missing or outdated at the target
 * @param surplus items that exist only at the target
 * @param sameCount the number of up-to-date items
 */
public record MirrorPlan(List<TransferItem> copies, List<TransferItem> surplus, int sameCount) {
    public MirrorPlan {
        copies = List.copyOf(copies);
        surplus = List.copyOf(surplus);
    }

    /**
     * Compares two listings keyed by name.
     *
     * @param clockLeadMs the most by which the target's clock is ahead of that of the source files
     */
    public static MirrorPlan of(
            SortedMap<String, TransferItem> source,
            SortedMap<String, TransferItem> target,
            long clockLeadMs) {
        List<TransferItem> copies = new ArrayList<>();
        source.forEach((name, item) -> {
            TransferItem existing = target.get(name);
            if (existing == null || !item.isUpToDateCopy(existing, clockLeadMs)) {
                copies.add(item);
            }
        });
        List<TransferItem> surplus =
                target.values().stream().filter(item -> !source.containsKey(item.name())).toList();
        return new MirrorPlan(copies, surplus, source.size() - copies.size());
    }

    public long copyBytes() {
        return copies.stream().mapToLong(TransferItem::sizeBytes).sum();
    }
}
