package io.cyxcloud.e2e.linearizability;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The configurations that a search has visited. */
final class SeenConfigurations {
    /**
     * Each takes about 200 bytes. Ten clients that continuously write one key produce about ten per
     * write.
     */
    private static final int COUNT_MAX = 2_000_000;

    private final Map<SearchConfiguration, List<SearchConfiguration>> seen = new HashMap<>();
    private int count;

    /** Adds a configuration. Returns false if one that was already visited dominates it. */
    boolean add(SearchConfiguration one) {
        List<SearchConfiguration> equivalent = seen.computeIfAbsent(one, _ -> new ArrayList<>(1));
        for (SearchConfiguration other : equivalent) {
            if (other.dominates(one)) {
                return false;
            }
        }
        equivalent.removeIf(one::dominates);
        equivalent.add(one);
        if (++count > COUNT_MAX) {
            throw new IllegalStateException(
                    "search is inconclusive after " + COUNT_MAX + " configurations");
        }
        return true;
    }
}
