package io.cyxcloud.jobs.migration.core;

import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The difference between the versions of one key in two stores. All lists are oldest first.
 *
 * @param missing the source's versions that can be appended to the target
 * @param blocked the source's versions that would have to precede one of the target's
 * @param extra the target's versions that the source lacks, and that no missing one replaces
 */
public record KeyPlan(
        List<Pair> copied,
        List<ListedKeyVersion> missing,
        List<ListedKeyVersion> blocked,
        List<ListedKeyVersion> extra) {
    public record Pair(ListedKeyVersion source, ListedKeyVersion target) {}

    /**
     * Aligns the versions in linear time. A version that was written to the target later wins.
     *
     * @param overwrites whether a write replaces the target's null version
     */
    public static KeyPlan of(
            List<ListedKeyVersion> source, List<ListedKeyVersion> target, boolean overwrites) {
        Map<ListedKeyVersion.Identity, Deque<Integer>> indexes = new HashMap<>();
        for (int i = 0; i < target.size(); i++) {
            indexes.computeIfAbsent(target.get(i).identity(), _ -> new ArrayDeque<>(1)).add(i);
        }
        List<Pair> copied = new ArrayList<>();
        List<ListedKeyVersion> missing = new ArrayList<>();
        List<ListedKeyVersion> blocked = new ArrayList<>();
        List<ListedKeyVersion> extra = new ArrayList<>();
        int next = 0;
        for (ListedKeyVersion version : source) {
            Deque<Integer> candidates =
                    indexes.getOrDefault(version.identity(), new ArrayDeque<>(0));
            while (!candidates.isEmpty() && candidates.getFirst() < next) {
                candidates.removeFirst();
            }
            if (candidates.isEmpty()) {
                missing.add(version);
                continue;
            }
            int index = candidates.removeFirst();
            copied.add(new Pair(version, target.get(index)));
            extra.addAll(target.subList(next, index));
            blocked.addAll(missing);
            missing.clear();
            next = index + 1;
        }
        extra.addAll(target.subList(next, target.size()));
        if (!missing.isEmpty()
                && next < target.size()
                && target.getLast().identity().modifiedSeconds()
                        > missing.getFirst().identity().modifiedSeconds()) {
            blocked.addAll(missing);
            missing.clear();
        }
        if (overwrites && !missing.isEmpty()) {
            extra.removeIf(version -> "null".equals(version.id()));
        }
        return new KeyPlan(copied, missing, blocked, extra);
    }
}
