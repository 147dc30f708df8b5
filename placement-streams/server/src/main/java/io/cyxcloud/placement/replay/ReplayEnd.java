package io.cyxcloud.placement.replay;

import io.cyxcloud.placement.api.query.AppliedPosition;
import java.util.List;

/** The point at which a replay stops. */
public sealed interface ReplayEnd {
    /** Stops at the end offsets as of the start of the replay. */
    record Now() implements ReplayEnd {}

    /**
     * Stops before the first record of each partition that is later than {@code timeMs}, in Unix
     * ms.
     */
    record At(long timeMs) implements ReplayEnd {}

    /** Stops directly after the given records. Partitions that are not listed are skipped. */
    record AfterPositions(List<AppliedPosition> positions) implements ReplayEnd {
        public AfterPositions {
            positions = List.copyOf(positions);
        }
    }
}
