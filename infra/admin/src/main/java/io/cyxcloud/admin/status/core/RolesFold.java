package io.cyxcloud.admin.status.core;

import io.cyxcloud.events.disk.RoleReport;
import io.cyxcloud.events.disk.RoleReport.RoleReadiness;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Folds role reports into a verdict: a cluster needs a ready gateway, worker and repair service.
 * Nothing says how many should run, so a process that falls silent is no fault while another one
 * has its role. Times are Unix ms. For one thread.
 */
public final class RolesFold {
    /** A process that has missed this many periods has stopped, or cannot reach the brokers. */
    public static final long REPORT_AGE_MS_MAX = 5 * RoleReport.PERIOD.toMillis();

    private record Received(RoleReport report, long atMs) {}

    /** The processes that have one role: how many are ready, and why the others are not. */
    private record Census(String role, long readyCount, List<String> problems) {
        Optional<String> outage(String consequence) {
            if (readyCount > 0) {
                return Optional.empty();
            }
            return Optional.of(
                    problems.isEmpty()
                            ? "no %s role is running and connected to the log: %s"
                                    .formatted(role, consequence)
                            : firstProblem());
        }

        String firstProblem() {
            return problems.getFirst()
                    + (problems.size() > 1 ? " (and %d more)".formatted(problems.size() - 1) : "");
        }
    }

    private final Map<String, Received> latest = new TreeMap<>();
    private long caughtUpMs;

    /**
     * Applies a report. The broker's clock may differ from the reader's, so a timestamp counts only
     * if it lies between the previous read and now.
     */
    public void apply(RoleReport report, long timestampMs, long nowMs) {
        long atMs = timestampMs > nowMs ? caughtUpMs : Math.max(timestampMs, caughtUpMs);
        latest.merge(
                report.process(),
                new Received(report, atMs),
                (before, _) -> new Received(report, Math.max(before.atMs(), atMs)));
    }

    /** Returns the verdict as of a time, once all reports before that time are applied. */
    public HealthVerdict caughtUp(long atMs) {
        caughtUpMs = atMs;
        latest.values().removeIf(received -> Math.abs(atMs - received.atMs()) > REPORT_AGE_MS_MAX);
        Census gateways = census("gateway");
        List<String> warnings = new ArrayList<>();
        if (gateways.readyCount() > 0 && !gateways.problems().isEmpty()) {
            warnings.add(gateways.firstProblem());
        }
        census("repair").outage("lost shards are not rebuilt").ifPresent(warnings::add);
        census("worker")
                .outage("jobs wait, and small objects stay in the log")
                .ifPresent(warnings::add);
        latest.forEach((process, received) ->
                received.report().warnings().forEach(one -> warnings.add(process + ": " + one)));
        return HealthVerdict.of(gateways.outage("S3 requests fail").stream().toList(), warnings);
    }

    private Census census(String role) {
        long readyCount = 0;
        List<String> problems = new ArrayList<>();
        for (Received received : latest.values()) {
            for (RoleReadiness one : received.report().roles()) {
                if (one.role().equals(role) && one.isReady()) {
                    readyCount++;
                } else if (one.role().equals(role)) {
                    problems.add(
                            "the %s role of %s is not ready: %s"
                                    .formatted(role, received.report().process(), one.problem()));
                }
            }
        }
        return new Census(role, readyCount, problems);
    }
}
