package io.cyxcloud.server.config.sections;

import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.error.OperatorException;

/** Validates the {@code placement} configuration section. */
public final class PlacementSection {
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
}
