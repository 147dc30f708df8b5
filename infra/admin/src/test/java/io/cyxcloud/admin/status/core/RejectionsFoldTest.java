package io.cyxcloud.admin.status.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.integrity.AlertKind;
import io.cyxcloud.events.node.MembershipCommand.ReportRejectedWrites;
import java.util.List;
import org.junit.jupiter.api.Test;

class RejectionsFoldTest {
    private static final Alert FULL = new Alert(AlertKind.BROKER_DISK_LOW, true, "full");

    private final RejectionsFold fold = new RejectionsFold();

    @Test
    void namesAGatewayUntilAllAcceptWrites() {
        report("a", FULL);
        report("b", FULL);
        assertThat(messages(List.of(), 0)).containsExactly("a rejects writes: full");
        report("a");
        assertThat(messages(List.of(), 0)).containsExactly("b rejects writes: full");
        report("b");
        assertThat(messages(List.of(), 0)).isEmpty();
    }

    @Test
    void forgetsAGatewayThatHasStopped() {
        report("a", FULL);
        assertThat(messages(List.of(), RejectionsFold.REPORT_AGE_MS_MAX)).hasSize(1);
        assertThat(messages(List.of(), RejectionsFold.REPORT_AGE_MS_MAX + 1)).isEmpty();
    }

    @Test
    void addsToAWarningButRepeatsNoCriticalAlert() {
        report("a", FULL);
        assertThat(messages(List.of(new Alert(FULL.kind(), false, "low")), 0)).hasSize(1);
        assertThat(messages(List.of(FULL), 0)).isEmpty();
    }

    private void report(String gateway, Alert... alerts) {
        fold.apply(new ReportRejectedWrites(gateway, List.of(alerts), 0), 0);
    }

    private List<String> messages(List<Alert> known, long nowMs) {
        return fold.alertsBeyond(known, nowMs).stream().map(Alert::message).toList();
    }
}
