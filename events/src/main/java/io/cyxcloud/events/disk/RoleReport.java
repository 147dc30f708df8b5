package io.cyxcloud.events.disk;

import io.cyxcloud.events.access.Traffic;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A record of {@code cyx.role-reports}: the readiness of the gateway, worker and repair roles of
 * one process. No fold reads it; {@code status} and the throttle of repair do.
 *
 * @param process unique name of the process
 * @param roles empty when the process stops
 * @param logWriteCount inline uploads and deletes that its gateway served since the last report
 * @param logWriteP99Us their 99th percentile latency, in microseconds; 0 without any
 * @param traffic the requests that its gateway served since the last report; null without any
 * @param warnings lasting faults that leave its roles ready
 */
public record RoleReport(
        String process,
        List<RoleReadiness> roles,
        long logWriteCount,
        long logWriteP99Us,
        @Nullable Traffic traffic,
        List<String> warnings) {
    /** The time between two reports, unless one differs. */
    public static final Duration PERIOD = Duration.ofSeconds(2);

    public RoleReport {
        roles = List.copyOf(roles);
        warnings = List.copyOf(warnings);
    }

    /**
     * Whether one role can do its work.
     *
     * @param role the name that {@code cyxcloud role} takes
     * @param problem why the role is not ready; empty if it is
     */
    public record RoleReadiness(String role, String problem) {
        public boolean isReady() {
            return problem.isEmpty();
        }
    }
}
