package io.cyxcloud.infra.linearizability;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The configurations that a search has visited.
 */
final class SeenConfigurations {
    /**
 * Each takes about 200 bytes. Ten clients that continuously write one key produce about ten per write.
 */
    private static final int COUNT_MAX = 2_000_000;

    private final Map<Configuration, List<Configuration>> seen = new HashMap<>();
    private int count;

    /**
 * Adds a configuration. Returns false if one that was already visited dominates it.
 */
    boolean add(Configuration one) {
        List<Configuration> alike = seen.computeIfAbsent(one, _ -> new ArrayList<>(1));
        for (Configuration other : alike) {
            if (other.isFrugalAs(one)) {
                return false;
            }
        }
        alike.removeIf(one::isFrugalAs);
        alike.add(one);
        if (++count > COUNT_MAX) {
            throw new IllegalStateException("search is inconclusive after " + COUNT_MAX + " configurations");
        }
        return true;
    }
}
