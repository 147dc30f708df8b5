package io.cyxcloud.cli.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.placement.restore.PointInTimeRestore.Outcome;
import io.cyxcloud.server.admin.history.HistoryApi;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

/** Checks that the report has exactly one line per change, for any key. */
class RewindReportTest {
    @Test
    void escapesControlCharactersInKeys() {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        RewindReport report = new RewindReport(out, out, false, () -> 0);
        String key = "a\nrestore b\\\u001b[2J é";
        report.step(new HistoryApi.RestoreStep(key, "delete", Outcome.MADE, ""));
        report.step(new HistoryApi.RestoreStep(key, "delete", Outcome.OVERTAKEN, "why"));
        assertThat(text.toString().lines())
                .containsExactly(
                        "delete a\\u000arestore b\\\\\\u001b[2J é",
                        "NOT delete a\\u000arestore b\\\\\\u001b[2J é: why");
        assertThat(report.isComplete()).isFalse();
    }
}
