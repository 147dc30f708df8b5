package io.cyxcloud.perf.disk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import picocli.CommandLine;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

final class BenchStoreCommandTest {
    @TempDir Path temp;
    private final StringWriter out = new StringWriter();

    private int run(String... arguments) {
        CommandLine line = new CommandLine(new BenchStoreCommand());
        line.setCaseInsensitiveEnumValuesAllowed(true);
        line.setOut(new PrintWriter(out));
        line.setErr(new PrintWriter(out));
        String[] all = new String[arguments.length + 2];
        System.arraycopy(arguments, 0, all, 2, arguments.length);
        all[0] = "--directory";
        all[1] = temp.resolve("bench").toString();
        return line.execute(all);
    }

    @Test
    void measuresEveryStore() {
        assertThat(
                        run(
                                "--size",
                                "64KiB",
                                "--writers",
                                "2",
                                "--seconds",
                                "0.4",
                                "--quick",
                                "--json",
                                "--operation",
                                "put,get,range"))
                .as(out.toString())
                .isZero();

        List<String> lines = out.toString().lines().toList();
        assertThat(lines).hasSize(3 * StoreTarget.Kind.values().length);
        for (StoreTarget.Kind kind : StoreTarget.Kind.values()) {
            for (StoreRun.Operation operation : StoreRun.Operation.values()) {
                assertThat(lines)
                        .filteredOn(line -> line.contains("\"store\": \"" + kind + "\""))
                        .filteredOn(line -> line.contains("\"operation\": \"" + operation + "\""))
                        .singleElement()
                        .asString()
                        .doesNotContain("\"perSecond\": 0.0");
            }
        }
        assertThat(temp.resolve("bench")).doesNotExist();
    }

    @Test
    void rejectsExistingDirectory() {
        temp.resolve("bench").toFile().mkdir();

        assertThat(run()).isEqualTo(2);
        assertThat(out.toString()).contains("already exists");
    }

    /**
     * The design target for 410 KiB shards is at least 80% of the sequential writer's throughput
     * and a write amplification of at most 1.05. The stores alternate and the best round counts.
     * The test requires only half of the throughput target, to tolerate a busy machine; {@code
     * bench store} measures the exact ratio.
     */
    @Test
    void meetsThroughputAndWriteAmplificationTargets() throws Exception {
        ShardSource source = new ShardSource(410 << 10);
        double ratio = 0;
        double amplification = Double.MAX_VALUE;
        for (int round = 0; round < 4 && (ratio < 0.8 || amplification > 1.05); round++) {
            StoreRun.Result engine = write(StoreTarget.Kind.ENGINE, source, round);
            StoreRun.Result plain = write(StoreTarget.Kind.SEQUENTIAL, source, round);
            ratio = Math.max(ratio, engine.megabytesPerSecond() / plain.megabytesPerSecond());
            amplification = Math.min(amplification, engine.writeAmplification());
        }
        System.out.printf("engine / plain writer: %.2f, written: %.3f%n", ratio, amplification);
        assertThat(ratio).isGreaterThan(0.4);
        assertThat(amplification).isLessThanOrEqualTo(1.05);
    }

    private StoreRun.Result write(StoreTarget.Kind kind, ShardSource source, int round)
            throws Exception {
        Path place = temp.resolve(kind + "-" + round);
        return StoreRun.of(kind, place, source, 8, 0.6, Set.of(StoreRun.Operation.PUT)).getFirst();
    }

    /**
     * The target is 2 s on an idle machine for any data size. This test allows for a busy machine.
     */
    @Test
    void aKilledProcessLosesNothing() {
        assertThat(run("--recovery", "96MiB")).as(out.toString()).isZero();

        assertThat(out.toString()).contains("serves again after", ", 0 shards missing");
        Matcher seconds = Pattern.compile("serves again after ([0-9.]+) s").matcher(out.toString());
        assertThat(seconds.find()).isTrue();
        // Recovery rereads only the most recent writes, so its time does not grow with the stored
        // data.
        assertThat(Double.parseDouble(seconds.group(1))).isLessThan(10);
    }
}
