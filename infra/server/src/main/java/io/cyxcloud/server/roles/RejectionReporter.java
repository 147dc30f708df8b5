package io.cyxcloud.server.roles;

import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.node.MembershipCommand.ReportRejectedWrites;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.jobs.engine.PollLoop;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * Tells {@code status}, through the log, why a gateway rejects all writes. It writes nothing while
 * the gateway accepts them. For one thread at a time.
 */
final class RejectionReporter {
    private static final Duration PERIOD = Duration.ofSeconds(1);

    /** A cluster that has become ready must not look unavailable for long. */
    private static final Duration CHECK_WHILE_REJECTING = Duration.ofMillis(50);

    private final String name = RoleKind.GATEWAY.processName();
    private final EventLog log;
    private final Supplier<List<Alert>> reasons;
    private boolean wasRejecting;
    private long reportedNs;

    private RejectionReporter(EventLog log, Supplier<List<Alert>> reasons) {
        this.log = log;
        this.reasons = reasons;
    }

    /** Starts reporting, until the result is closed. The supplier must not block. */
    static PollLoop start(EventLog log, Supplier<List<Alert>> reasons) {
        return new PollLoop("rejected writes", new RejectionReporter(log, reasons)::step);
    }

    private Duration step() {
        List<Alert> alerts = reasons.get();
        boolean isRejecting = !alerts.isEmpty();
        if (isRejecting != wasRejecting
                || (isRejecting && System.nanoTime() - reportedNs >= PERIOD.toNanos())) {
            var report = new ReportRejectedWrites(name, alerts, System.currentTimeMillis());
            var _ =
                    log.append(
                            Topics.MEMBERSHIP_COMMANDS,
                            RecordKeys.ofText(report.node().value()),
                            report);
            wasRejecting = isRejecting;
            reportedNs = System.nanoTime();
        }
        return isRejecting ? CHECK_WHILE_REJECTING : PERIOD;
    }
}
