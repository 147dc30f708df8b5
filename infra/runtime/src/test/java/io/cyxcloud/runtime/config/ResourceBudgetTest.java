package io.cyxcloud.runtime.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the real launcher on an imitated machine, with a JVM that prints its options. */
class ResourceBudgetTest {
    private static final CyxConfig DEFAULTS = new ConfigLoader().load();

    @TempDir private Path home;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # GiB, cores, disks | collector | scale, loops, folds | MiB: heap, bodies, metadata, index, total
                      1 |  1 |  4 | Serial | 1 1 1  | 288 72 48 1 982
                      1 | 32 |  4 | Serial | 1 8 2  | 288 72 48 1 982
                      4 |  2 |  4 | Serial | 1 2 1  | 1024 192 128 16 2640
                     16 |  8 |  6 | G1     | 2 8 4  | 2048 384 896 74 6231
                     24 |  2 |  4 | Serial | 1 2 1  | 2048 192 1408 176 5648
                    128 | 32 | 12 | G1     | 4 16 8 | 16384 768 8064 256 38064
                    """)
    void sizesAServer(int gib, int cores, int disks, String collector, String threads, String mib)
            throws Exception {
        String options = launch(gib, "", "-XX:ActiveProcessorCount=" + cores, "server");
        var budget =
                new ResourceBudget(
                        cores,
                        bytes(options, "memoryMiB="),
                        bytes(options, "-Xmx"),
                        bytes(options, "MaxDirectMemorySize="));
        long metadataBytes = budget.metadataCacheBytes(DEFAULTS.metadata());
        long totalBytes = budget.memory(metadataBytes, disks).totalBytes();

        assertThat(options).contains("+Use" + collector + "GC");
        assertThat(
                        "%d %d %d"
                                .formatted(
                                        budget.scale(),
                                        budget.gatewayEventLoops(),
                                        budget.streamThreads(DEFAULTS.metadata())))
                .isEqualTo(threads);
        assertThat(
                        LongStream.of(
                                        budget.heapBytes(),
                                        budget.bytesInFlightMax(DEFAULTS.ingest()),
                                        metadataBytes,
                                        budget.indexCacheBytes(disks),
                                        totalBytes)
                                .mapToObj(bytes -> String.valueOf(bytes >> 20)))
                .containsExactly(mib.split(" "));
        assertThat(totalBytes).isLessThan((long) gib << 30);
    }

    @Test
    void theOperatorCanGiveLessMemoryButNotMore() throws Exception {
        assertThat(launch(128, "1GiB", "", "server")).contains("-Xmx288m", "memoryMiB=1024 ");
        assertThat(launch(4, "8192MiB", "", "server")).contains("memoryMiB=4096 ");
        assertThat(launch(128, "", "", "role disk")).contains("-Xmx2048m");
        assertThat(launch(128, "1536MiB", "", "role disk")).contains("-Xmx192m");
        for (String invalid : List.of("8", "512MiB", "1.5GiB")) {
            for (String command : List.of("server", "role disk")) {
                assertThat(launch(4, invalid, "", command))
                        .contains("expected 1GiB or more")
                        .doesNotContain("-Xmx");
            }
        }
    }

    @Test
    void explicitSettingsWin() throws Exception {
        assertThat(launch(4, "", "-XX:+UseZGC", "server"))
                .contains("UseZGC")
                .doesNotContain("UseSerialGC");
        var budget = new ResourceBudget(32, 128L << 30, 16L << 30, 8L << 30);
        CyxConfig config =
                new ConfigLoader()
                        .flags(
                                List.of(
                                        "metadata.cache=100MiB",
                                        "metadata.threads=3",
                                        "ingest.bytesInFlightMax=64MiB"))
                        .load();
        assertThat(budget.metadataCacheBytes(config.metadata())).isEqualTo(100L << 20);
        assertThat(budget.streamThreads(config.metadata())).isEqualTo(3);
        assertThat(budget.bytesInFlightMax(config.ingest())).isEqualTo(64L << 20);

        CyxConfig tiny = new ConfigLoader().flags(List.of("metadata.cache=1MiB")).load();
        assertThatThrownBy(() -> budget.metadataCacheBytes(tiny.metadata()))
                .hasMessage("metadata.cache: expected 0, or 48MiB or more");
    }

    /** The machine has 1 TiB, and the parent of the process's control group has the given limit. */
    private String launch(long limitGib, String memory, String javaOptions, String command)
            throws Exception {
        write("proc/meminfo", "MemTotal: 1073741824 kB");
        write("proc/self/cgroup", "0::/pod/container");
        write("sys/fs/cgroup/pod/container/memory.max", "max");
        write("sys/fs/cgroup/pod/memory.max", String.valueOf(limitGib << 30));
        write(
                "cyxcloud",
                Files.readString(Path.of("../../cyxcloud")).replaceAll("/(proc|sys)/", ".$0"));
        Path java = Files.createDirectories(home.resolve("runtime/bin")).resolve("java");
        if (!Files.exists(java)) {
            Files.createSymbolicLink(java, Path.of("/bin/echo"));
        }
        var builder =
                new ProcessBuilder(("bash cyxcloud " + command).split(" "))
                        .directory(home.toFile())
                        .redirectErrorStream(true);
        builder.environment().put("CYXCLOUD_MEMORY", memory);
        builder.environment().put("CYXCLOUD_JAVA_OPTS", "-Xshare:auto " + javaOptions);
        try (var output = builder.start().inputReader()) {
            return output.readAllAsString();
        }
    }

    private void write(String name, String line) throws IOException {
        Files.createDirectories(home.resolve(name).getParent());
        Files.writeString(home.resolve(name), line + "\n");
    }

    private static long bytes(String options, String prefix) {
        return Long.parseLong(options.replaceFirst("(?s).*" + prefix + "(\\d+).*", "$1")) << 20;
    }
}
