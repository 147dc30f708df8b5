package io.cyxcloud.server.config.sections;

import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.error.OperatorException;

/** Validates the {@code placement} configuration section. */
public final class PlacementSection {
    /** One thread for each object and chunk partition of a default cluster. */
    private static final int DEFAULT_THREADS_MAX = 8;

    private PlacementSection() {}

    /**
     * Returns the garbage collection limits.
     *
     * @throws OperatorException if the retention times are invalid
     */
    public static GarbageLimits garbage(CyxConfig config) {
        long unplacedMs = config.placement().unplacedRetention().toMillis();
        if (unplacedMs <= config.ingest().lease().toMillis()) {
            throw new OperatorException(
                    "placement.unplacedRetention: expected more than ingest.lease");
        }
        try {
            return GarbageLimits.of(config.placement().horizon().toMillis(), unplacedMs);
        } catch (IllegalArgumentException e) {
            throw new OperatorException("placement: " + e.getMessage(), e);
        }
    }

    /**
     * Returns the number of stream threads. Each thread fetches and commits on its own, so threads
     * that cannot run in parallel only multiply requests and syncs.
     */
    public static int threads(CyxConfig config) {
        int configured = config.placement().threads();
        return configured > 0
                ? configured
                : Math.clamp(
                        Runtime.getRuntime().availableProcessors() / 2, 1, DEFAULT_THREADS_MAX);
    }
}
