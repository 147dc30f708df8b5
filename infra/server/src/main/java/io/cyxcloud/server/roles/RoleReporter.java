package io.cyxcloud.server.roles;

import io.cyxcloud.events.access.Traffic;
import io.cyxcloud.events.disk.RoleReport;
import io.cyxcloud.events.disk.RoleReport.RoleReadiness;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.jobs.engine.PollLoop;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.metrics.HealthChecks;
import io.cyxcloud.runtime.metrics.TrafficWindow;
import io.cyxcloud.shardstore.engine.api.LatencyWindow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Tells {@code status}, through the log, whether a process's gateway, worker and repair are ready.
 * The other roles show themselves: disks by heartbeats, and metadata and brokers by responding.
 * Confined to its own thread.
 */
public final class RoleReporter {
    /** The roles that report, all of which a server runs. */
    public static final List<RoleKind> ROLES =
            List.of(RoleKind.GATEWAY, RoleKind.WORKER, RoleKind.REPAIR);

    /** These report only for the announcement of their software, which an upgrade needs. */
    private static final List<RoleKind> ANNOUNCING = List.of(RoleKind.METADATA, RoleKind.CONSOLE);

    /** A cluster that has become ready must not look unavailable for long. */
    private static final Duration CHECK_WHILE_UNREADY = Duration.ofMillis(200);

    /** No request waits for a worker or for repair, so their starts and rebalances are no fault. */
    private static final Duration BACKGROUND_GRACE = Duration.ofSeconds(30);

    private final String name;
    private final List<RoleKind> roles;
    private final HealthChecks checks;
    private final EventLog log;
    private final LatencyWindow logWrites;
    private final TrafficWindow traffic;
    private final Map<RoleKind, Long> unreadySinceNs = new EnumMap<>(RoleKind.class);
    private List<RoleReadiness> reported = List.of();
    private long reportedNs;
    private @Nullable Traffic unreported;

    private RoleReporter(String name, List<RoleKind> roles, ProcessContext context) {
        this.name = name;
        this.roles = roles;
        this.checks = context.healthChecks();
        this.log = context.backgroundLog();
        this.logWrites = context.logWrites();
        this.traffic = context.traffic();
    }

    /**
     * Reports on those of the roles that may write reports, until the result is closed.
     *
     * @param name tells the process from all others
     */
    public static AutoCloseable start(
            String name, Collection<RoleKind> roles, ProcessContext context) {
        CloseableStack parts = new CloseableStack();
        List<RoleKind> reporting =
                roles.stream()
                        .filter(role -> ROLES.contains(role) || ANNOUNCING.contains(role))
                        .toList();
        if (!reporting.isEmpty()) {
            RoleReporter reporter = new RoleReporter(name, reporting, context);
            var _ = parts.<AutoCloseable>add(reporter::withdraw);
            parts.add(new PollLoop("role reports", reporter::step));
        }
        return parts;
    }

    private Duration step() throws InterruptedException {
        List<RoleReadiness> now = new ArrayList<>();
        for (RoleKind role : roles) {
            now.add(new RoleReadiness(role.command(), problem(role).orElse("")));
        }
        if (!now.equals(reported)
                || System.nanoTime() - reportedNs >= RoleReport.PERIOD.toNanos()) {
            reportedNs = System.nanoTime();
            try {
                // One at a time, or an outage of the log would end with a queue of old reports.
                var _ = append(now).get();
                reported = now;
                unreported = null;
            } catch (ExecutionException _) {
                return RoleReport.PERIOD; // status takes the silence for an absence
            }
        }
        return now.stream().allMatch(RoleReadiness::isReady)
                ? RoleReport.PERIOD
                : CHECK_WHILE_UNREADY;
    }

    private Optional<String> problem(RoleKind role) {
        Optional<String> problem = checks.problem(role.command());
        if (role == RoleKind.GATEWAY && checks.problemNow(HealthChecks.SETUP).isPresent()) {
            // The first report of a ready gateway thus has the warning of a setup that failed.
            problem = problem.or(() -> Optional.of("the machine is still starting"));
        }
        if (problem.isEmpty()) {
            unreadySinceNs.remove(role);
            return problem;
        }
        long unreadyNs =
                System.nanoTime() - unreadySinceNs.computeIfAbsent(role, _ -> System.nanoTime());
        return problem.filter(
                _ -> role == RoleKind.GATEWAY || unreadyNs > BACKGROUND_GRACE.toNanos());
    }

    private void withdraw() {
        var _ = append(List.of());
    }

    private CompletableFuture<?> append(List<RoleReadiness> readiness) {
        LatencyWindow.Snapshot writes = logWrites.take();
        if (unreported == null) {
            unreported = traffic.take();
        }
        List<String> warnings = readiness.isEmpty() ? List.of() : checks.warnings();
        var report =
                new RoleReport(
                        name, readiness, writes.count(), writes.p99Us(), unreported, warnings);
        return log.append(Topics.ROLE_REPORTS, 0, RecordKeys.ofText(name), report);
    }
}
