package io.cyxcloud.tools.transfer.core;

import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;

/**
 * The changes that make a target a mirror of a source.
 *
 * @param copies items that are missing or outdated at the target
 * @param surplus items that exist only at the target, except for the abandoned ones
 * @param abandoned the partial files of downloads that were killed
 * @param sameCount the number of up-to-date items
 */
public record MirrorPlan(
        List<TransferItem> copies,
        List<TransferItem> surplus,
        List<TransferItem> abandoned,
        int sameCount) {
    public MirrorPlan {
        copies = List.copyOf(copies);
        surplus = List.copyOf(surplus);
        abandoned = List.copyOf(abandoned);
    }

    /**
     * Compares two listings keyed by name.
     *
     * @param same the names that are known to have the same content on both sides
     * @param isAbandoned selects among the items that exist only at the target
     */
    public static MirrorPlan of(
            SortedMap<String, TransferItem> source,
            SortedMap<String, TransferItem> target,
            Set<String> same,
            Predicate<TransferItem> isAbandoned) {
        List<TransferItem> copies =
                source.values().stream().filter(item -> !same.contains(item.name())).toList();
        List<TransferItem> extra =
                target.values().stream().filter(item -> !source.containsKey(item.name())).toList();
        return new MirrorPlan(
                copies,
                extra.stream().filter(isAbandoned.negate()).toList(),
                extra.stream().filter(isAbandoned).toList(),
                source.size() - copies.size());
    }

    /** Returns the plan of a mirror that leaves the surplus in place. */
    public MirrorPlan withoutSurplus() {
        return new MirrorPlan(copies, List.of(), abandoned, sameCount);
    }

    public long copyBytes() {
        return copies.stream().mapToLong(TransferItem::sizeBytes).sum();
    }
}
