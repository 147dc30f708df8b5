package io.cyxcloud.admin.status.core;

import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.integrity.AlertKind;
import io.cyxcloud.events.node.MembershipCommand.ReportRejectedWrites;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Folds the gateways' reports of why they reject writes. The reasons depend on each gateway's own
 * settings, so a reader cannot derive them. Thread-safe.
 */
public final class RejectionsFold {
    /** A gateway repeats its report every second, so after this long it has stopped. */
    static final long REPORT_AGE_MS_MAX = 10_000;

    private record Report(List<Alert> alerts, long atMs) {}

    private final Map<String, Report> latest = new TreeMap<>();

    /** Applies a report with its log timestamp, in Unix ms. */
    public synchronized void apply(ReportRejectedWrites report, long atMs) {
        latest.put(report.reporter(), new Report(report.alerts(), atMs));
    }

    /** Returns one current alert of each kind for which no critical one is known already. */
    public synchronized List<Alert> alertsBeyond(List<Alert> known, long nowMs) {
        latest.values().removeIf(report -> nowMs - report.atMs() > REPORT_AGE_MS_MAX);
        Set<AlertKind> kinds = EnumSet.noneOf(AlertKind.class);
        known.stream().filter(Alert::critical).map(Alert::kind).forEach(kinds::add);
        List<Alert> alerts = new ArrayList<>();
        latest.forEach((gateway, report) -> {
            for (Alert alert : report.alerts()) {
                if (kinds.add(alert.kind())) {
                    String message = "%s rejects writes: %s".formatted(gateway, alert.message());
                    alerts.add(new Alert(alert.kind(), true, message));
                }
            }
        });
        return alerts;
    }
}
