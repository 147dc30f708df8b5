package io.cyxcloud.events.disk;

import java.time.Duration;
import java.util.List;

/**
 * A record of {@code cyx.role-reports}: the readiness of the gateway, worker and repair roles of
 * one process. It decides nothing; {@code status} reads it.
 *
 * @param process unique name of the process
 * @param roles empty when the process stops
 */
public record RoleReport(String process, List<RoleReadiness> roles) {
    /** The time between two reports, unless one differs. */
    public static final Duration PERIOD = Duration.ofSeconds(2);

    public RoleReport {
        roles = List.copyOf(roles);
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
