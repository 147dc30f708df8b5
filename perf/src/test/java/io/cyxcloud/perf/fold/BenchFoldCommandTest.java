package io.cyxcloud.perf.fold;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.perf.BenchCommand;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class BenchFoldCommandTest {
    @Test
    void everyRoundIsALine() {
        StringWriter out = new StringWriter();
        CommandLine line = new CommandLine(new BenchCommand());
        line.setOut(new PrintWriter(out, true));
        assertThat(line.execute("fold", "--records", "500", "--rounds", "2", "--inline", "100"))
                .isZero();
        assertThat(out.toString())
                .containsPattern("round 1: [\\d,]+ records a second.*\nround 2: .*\n.* median ")
                .hasLineCount(3);
    }

    @Test
    void aMissedFloorFailsTheCheck() {
        StringWriter out = new StringWriter();
        CommandLine line = new CommandLine(new BenchCommand());
        line.setOut(new PrintWriter(out, true));
        // a round takes a tick of the clock at least
        assertThat(line.execute("fold", "--records", "1", "--rounds", "1", "--check")).isOne();
        assertThat(out.toString()).contains("MISSED");
    }
}
