package io.cyxcloud.billing.usage.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.usage.AccountKind;
import io.cyxcloud.events.usage.AccountUsage;
import io.cyxcloud.events.usage.Day;
import io.cyxcloud.events.usage.UsageEvent.DayClosed;
import io.cyxcloud.events.usage.UsageEvent.UsageRecorded;
import io.cyxcloud.events.value.CommandId;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ClosedDaysTest {
    private static final Day DAY = new Day("2026-12-21");

    private final ClosedDays days = new ClosedDays(_ -> true);

    @Test
    void firstCompletedCloseWins() {
        days.apply(line(1, 10));
        days.apply(line(2, 20));
        days.apply(line(2, 21));
        days.apply(end(2, 2));
        days.apply(line(1, 11));
        days.apply(end(1, 2));
        assertThat(days.statements()).hasSize(1);
        assertThat(days.statements().getFirst().lines()).containsExactly(usage(20), usage(21));
        assertThat(days.end(DAY)).contains(end(2, 2));
    }

    @Test
    void ignoresInterruptedClose() {
        days.apply(line(1, 10));
        assertThat(days.last()).isEmpty();
        days.apply(line(2, 20));
        days.apply(end(2, 1));
        assertThat(days.last()).contains(DAY);
        assertThat(days.statements().getFirst().lines()).containsExactly(usage(20));
    }

    @Test
    void namesTheDaysWithoutAStatement() {
        assertThat(days.missing(DAY.plus(-1))).isEmpty();
        days.apply(end(1, 0));
        assertThat(days.missing(DAY)).isEmpty();

        days.apply(new DayClosed(command(2), DAY.plus(2), 0, Map.of(), 0));

        assertThat(days.missing(DAY.plus(-1))).containsExactly(DAY.plus(-1), DAY.plus(1));
        assertThat(days.missing(DAY.plus(5))).containsExactly(DAY.plus(1));
    }

    private static UsageRecorded line(int command, long byteHours) {
        return new UsageRecorded(command(command), DAY, usage(byteHours));
    }

    private static DayClosed end(int command, int lineCount) {
        return new DayClosed(command(command), DAY, lineCount, Map.of(), 0);
    }

    private static AccountUsage usage(long byteHours) {
        return new AccountUsage(AccountKind.DISK, "n1", byteHours, 0, 0);
    }

    private static CommandId command(int number) {
        return new CommandId(new UUID(0, number));
    }
}
