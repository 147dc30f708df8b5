package io.cyxcloud.admin.quarantine.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.integrity.AlertKind;
import io.cyxcloud.events.quarantine.QuarantineEvent.NewerRecordFound;
import io.cyxcloud.events.quarantine.QuarantineEvent.NewerRecordPassed;
import io.cyxcloud.events.quarantine.QuarantineEvent.QuarantineAcknowledged;
import io.cyxcloud.events.quarantine.QuarantineEvent.RecordsQuarantined;
import io.cyxcloud.events.topic.Topics;
import org.junit.jupiter.api.Test;

class QuarantineTest {
    private final Quarantine state = new Quarantine();

    @Test
    void countsEachRecordOnceAndAlertsUntilItIsAcknowledged() {
        var _ = state.apply(run(3, 5));
        assertThat(state.apply(run(4, 7))).contains(run(6, 7));
        assertThat(state.alerts())
                .singleElement()
                .extracting(Alert::message)
                .asString()
                .contains("5 foreign records", "t/2/7", "why");

        var _ = state.apply(new QuarantineAcknowledged(5));
        assertThat(state.apply(run(3, 7))).as("a rescan").isEmpty();
        assertThat(state.alerts()).isEmpty();
    }

    @Test
    void anAcknowledgementDoesNotCoverLaterRecords() {
        var _ = state.apply(run(3, 3));
        var _ = state.apply(new QuarantineAcknowledged(100));
        var _ = state.apply(run(9, 9));
        assertThat(state.alerts())
                .extracting(Alert::kind)
                .containsExactly(AlertKind.QUARANTINED_RECORD);
    }

    @Test
    void onlyAnUpgradeClearsTheAlertOfANewerRecord() {
        String topic = Topics.OBJECT_COMMANDS.name();
        var _ = state.apply(new NewerRecordFound(topic, 1, 8, "why"));
        var _ = state.apply(new QuarantineAcknowledged(1));
        assertThat(state.alerts()).singleElement().matches(Alert::critical);
        var _ = state.apply(new NewerRecordPassed(topic, 1));
        assertThat(state.alerts()).isEmpty();
    }

    private static RecordsQuarantined run(long first, long last) {
        return new RecordsQuarantined("t", 2, first, last, "why");
    }
}
