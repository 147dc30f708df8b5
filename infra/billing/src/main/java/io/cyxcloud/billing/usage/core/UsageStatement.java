package io.cyxcloud.billing.usage.core;

import io.cyxcloud.events.usage.AccountUsage;
import io.cyxcloud.events.usage.Day;
import java.util.List;

/**
 * One day's usage.
 *
 * @param lines one line per account with non-zero usage, tenants first, sorted by name
 */
public record UsageStatement(Day day, List<AccountUsage> lines) {
    public UsageStatement {
        lines = List.copyOf(lines);
    }
}
