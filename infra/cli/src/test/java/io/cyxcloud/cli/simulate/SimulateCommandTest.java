package io.cyxcloud.cli.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.cli.CyxCloud;
import io.cyxcloud.events.json.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class SimulateCommandTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void reportsTimingsAndDurability(@TempDir Path directory) throws IOException {
        Path plot = directory.resolve("redundancy.svg");
        assertThat(
                        run(
                                "simulate",
                                "--years=0.01",
                                "--machines=30",
                                "--chunks=500",
                                "--afr=15",
                                "--plot=" + plot))
                .isZero();
        assertThat(out.toString())
                .contains("time to detection", "time to repair", "repair traffic")
                .contains("lowest redundancy", "Markov chain", "Monte Carlo", "digest ");
        assertThat(err.toString()).contains("degraded chunks", "checkpoints: ");
        assertThat(Files.readString(plot)).startsWith("<svg ").endsWith("</svg>\n");
    }

    @Test
    void thePlotDoesNotFollowALink(@TempDir Path directory) throws IOException {
        Path other = Files.writeString(directory.resolve("other"), "kept");
        Path plot = Files.createSymbolicLink(directory.resolve("plot.svg"), other);
        assertThat(run("simulate", "--plot=" + plot)).isEqualTo(1);
        assertThat(err.toString()).contains("it is not a regular file");
        assertThat(other).hasContent("kept");
    }

    @Test
    void outputIsDeterministic() throws IOException {
        String[] options = {
            "simulate", "--years=0.005", "--machines=30", "--chunks=300", "--afr=60", "--json"
        };
        assertThat(run(options)).isZero();
        String first = out.toString();
        out.getBuffer().setLength(0);
        assertThat(run(options)).isZero();
        assertThat(out.toString()).isEqualTo(first);
        JsonNode json = Json.MAPPER.readTree(first);
        assertThat(json.at("/durability/markovNines").asDouble()).isPositive();
        assertThat(json.at("/repairMs/p99").asLong()).isPositive();
    }

    @Test
    void reportsImpossiblePlacementAndUnknownClass() {
        assertThat(run("simulate", "--machines=10", "--datacenters=2")).isEqualTo(1);
        assertThat(err.toString()).contains("STANDARD needs 14 disks");
        assertThat(run("simulate", "--class=GOLD")).isEqualTo(1);
        assertThat(err.toString()).contains("there is no class GOLD");
    }

    private int run(String... arguments) {
        CommandLine line = CyxCloud.commandLineFor(arguments);
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        return line.execute(arguments);
    }
}
