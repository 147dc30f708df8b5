package io.cyxcloud.infra.transfer.core;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/**
 * The changes that make a target a mirror of a source.
 * @param copies items that are missing, older or of a different size at the target
 * @param surplus items that exist only at the target
 * @param sameCount the number of up-to-date items
 */
public record MirrorPlan(List<Item> copies, List<Item> surplus, int sameCount) {
    public MirrorPlan {
        copies = List.copyOf(copies);
        surplus = List.copyOf(surplus);
    }

    /**
 * Compares two listings keyed by name.
 */
    public static MirrorPlan of(SortedMap<String, Item> source, SortedMap<String, Item> target) {
        List<Item> copies = new ArrayList<>();
        source.forEach((name, item) -> {
            Item there = target.get(name);
            if (there == null || !item.isCopiedBy(there)) {
                copies.add(item);
            }
        });
        List<Item> surplus =
                target.values().stream().filter(item -> !source.containsKey(item.name())).toList();
        return new MirrorPlan(copies, surplus, source.size() - copies.size());
    }

    public long copyBytes() {
        return copies.stream().mapToLong(Item::sizeBytes).sum();
    }
}
