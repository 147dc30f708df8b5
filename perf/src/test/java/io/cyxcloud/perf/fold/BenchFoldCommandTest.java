package io.cyxcloud.perf.fold;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.perf.BenchCommand;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class BenchFoldCommandTest {
    @Test
    void printsOneLinePerRound() {
        StringWriter out = new StringWriter();
        CommandLine line = new CommandLine(new BenchCommand());
        line.setOut(new PrintWriter(out, true));
        assertThat(line.execute("fold", "--records", "500", "--rounds", "2", "--inline", "100"))
                .isZero();
        List<String> lines = out.toString().lines().toList();
        assertThat(lines).hasSize(3).last().asString().contains(" median ");
        assertThat(lines.subList(0, 2))
                .allSatisfy(text ->
                        assertThat(text).containsPattern("round \\d: [\\d,]+ records per second"));
    }

    @Test
    void missedTargetFailsCheck() {
        StringWriter out = new StringWriter();
        CommandLine line = new CommandLine(new BenchCommand());
        line.setOut(new PrintWriter(out, true));
        // A round counts as at least one clock tick, so a single record misses the target.
        assertThat(line.execute("fold", "--records", "1", "--rounds", "1", "--check")).isOne();
        assertThat(out.toString()).contains("MISSED");
    }
}
