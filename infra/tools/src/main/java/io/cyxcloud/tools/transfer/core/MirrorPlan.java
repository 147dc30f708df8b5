package io.cyxcloud.tools.transfer.core;

import java.util.List;
import java.util.Set;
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
     * @param same the names that are known to have the same content on both sides
     */
    public static MirrorPlan of(
            SortedMap<String, TransferItem> source,
            SortedMap<String, TransferItem> target,
            Set<String> same) {
        List<TransferItem> copies =
                source.values().stream().filter(item -> !same.contains(item.name())).toList();
        List<TransferItem> surplus =
                target.values().stream().filter(item -> !source.containsKey(item.name())).toList();
        return new MirrorPlan(copies, surplus, source.size() - copies.size());
    }

    public long copyBytes() {
        return copies.stream().mapToLong(TransferItem::sizeBytes).sum();
    }
}
