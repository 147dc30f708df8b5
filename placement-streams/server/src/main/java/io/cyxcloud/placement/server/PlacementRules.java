package io.cyxcloud.placement.server;

import io.cyxcloud.events.value.FoldSettings;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import java.time.Duration;

/**
 * The settings on which the folds base their decisions.
 *
 * @param membership the failure detection limits
 * @param settings what this instance proposes; the folds read theirs from the log
 * @param lifecycleEvery the interval between scans for objects that lifecycle rules expire
 * @param downtimeMax the longest stop after which log time catches up without an operator
 */
public record PlacementRules(
        MembershipLimits membership,
        FoldSettings settings,
        Duration lifecycleEvery,
        Duration downtimeMax) {
    public PlacementRules {
        if (lifecycleEvery.isNegative() || lifecycleEvery.isZero()) {
            throw new IllegalArgumentException("lifecycleEvery: expected more than 0");
        }
    }
}
