package io.cyxcloud.cli.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.admin.history.HistoryApi;
import io.cyxcloud.placement.restore.RestoreStep;
import io.cyxcloud.placement.restore.RestoreStep.Outcome;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that the report has exactly one line per change, for any key. */
class RestoreReportTest {
    @Test
    void escapesControlCharactersInKeys() {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        RestoreReport report = new RestoreReport(out, out, false, () -> 0);
        String key = "a\nrestore b\\\u001b[2J é";
        report.step(new RestoreStep(key, "delete", Outcome.MADE, ""));
        report.step(new RestoreStep(key, "delete", Outcome.OVERTAKEN, "why"));
        assertThat(text.toString().lines())
                .containsExactly(
                        "delete a\\u000arestore b\\\\\\u001b[2J é",
                        "NOT delete a\\u000arestore b\\\\\\u001b[2J é: why");
        report.printSummary(new HistoryApi.RestoreResult("", 9, 3, 2, List.of(), List.of()));
        assertThat(text.toString()).contains("1 overtaken", "3 keys are missing", "2 skipped");
    }
}
