package io.cyxcloud.cli.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.admin.history.HistoryApi;
import io.cyxcloud.placement.restore.RestoreStep;
import io.cyxcloud.placement.restore.RestoreStep.Outcome;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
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
        report.printSummary(new HistoryApi.RestoreResult("", 9, 3, 2, List.of(), List.of(), false));
        assertThat(text.toString()).contains("1 overtaken", "3 keys are missing", "2 skipped");
    }

    @Test
    void countOfAResumedJobIsALowerBound() {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        var result = new HistoryApi.RestoreResult("", 9, 3, 0, List.of(), List.of(), true);
        new RestoreReport(out, out, false, () -> 0).printSummary(result);
        new RestoreReport(out, out, true, () -> 0).printSummary(result);
        assertThat(text.toString())
                .contains("at least 3 changed", "resumed, so at least", "\"resumed\":true");
    }

    @Test
    void progressNeverShowsFewerKeysThanChanges() {
        StringWriter progress = new StringWriter();
        AtomicLong nowNs = new AtomicLong();
        var report =
                new RestoreReport(
                        new PrintWriter(new StringWriter()),
                        new PrintWriter(progress),
                        false,
                        () -> nowNs.addAndGet(1_000_000_000));
        report.keysScanned(0);
        report.step(new RestoreStep("k", "delete", Outcome.PLANNED, ""));
        report.keysScanned(0);
        report.step(new RestoreStep("l", "delete", Outcome.IMPOSSIBLE, ""));
        report.keysScanned(5);
        assertThat(progress.toString().lines())
                .containsExactly("1 key scanned, 1 change", "5 keys scanned, 1 change");
    }
}
