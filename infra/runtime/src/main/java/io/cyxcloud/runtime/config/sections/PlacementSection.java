package io.cyxcloud.runtime.config.sections;

import io.cyxcloud.events.value.FoldSettings;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;

/** Validates the {@code metadata} and {@code history} configuration sections. */
public final class PlacementSection {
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
                    "metadata.unplacedRetention: expected more than ingest.lease");
        }
        return new FoldSettings(config.history().window().toMillis(), unplacedMs);
    }
}
