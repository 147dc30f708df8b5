package io.cyxcloud.runtime.config.sections;

import io.cyxcloud.events.value.FoldSettings;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;

/** Validates the {@code metadata} and {@code history} configuration sections. */
public final class PlacementSection {
    /** One thread for each object and chunk partition of a default cluster. */
    private static final int DEFAULT_THREADS_MAX = 8;

    private PlacementSection() {}

    /**
     * Returns the settings that a metadata instance proposes.
     *
     * @throws OperatorException if the retention times are invalid
     */
    public static FoldSettings settings(CyxConfig config) {
        long unplacedMs = config.metadata().unplacedRetention().toMillis();
        if (unplacedMs <= config.ingest().lease().toMillis()) {
            throw new OperatorException(
                    "ingest.lease: expected at most 7d, and less than metadata.unplacedRetention");
        }
        try {
            return new FoldSettings(config.history().window().toMillis(), unplacedMs);
        } catch (IllegalArgumentException e) {
            throw new OperatorException(
                    "history.window or metadata.unplacedRetention: " + e.getMessage(), e);
        }
    }

    /**
     * Returns the number of stream threads. Each thread fetches and commits on its own, so threads
     * that cannot run in parallel only multiply requests and syncs.
     */
    public static int threads(CyxConfig config) {
        int configured = config.metadata().threads();
        return configured > 0
                ? configured
                : Math.clamp(
                        Runtime.getRuntime().availableProcessors() / 2, 1, DEFAULT_THREADS_MAX);
    }
}
