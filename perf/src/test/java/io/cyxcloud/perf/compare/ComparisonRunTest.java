package io.cyxcloud.perf.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.perf.BenchProvider;
import io.cyxcloud.perf.s3.FakeS3Server;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Runs comparisons of checkouts whose launchers are scripts that point to fake servers. */
@Tag("long")
class ComparisonRunTest {
    private static final Workload PUT = Workload.of("put-1kib-x8");
    private static final Workload GET = Workload.of("get-1kib-x8");

    private static final String LAUNCHER =
            """
            #!/bin/sh
            home=$(dirname "$0")
            echo "$@" >>"$home/arguments"
            [ "$1" = server ] || exec echo '{"machineLoss":"survived"}'
            printf 'aws_access_key_id = key\\naws_secret_access_key = secret\\n' >credentials
            (exec sleep 600) &
            echo $! >>"$home/pids"
            echo $$ >>"$home/pids"
            printf '  endpoint    ENDPOINT\\n  credentials in %s\\nReady in 0.1 s.\\n' "$PWD/credentials"
            wait
            """;

    @TempDir Path root;

    private final FakeS3Server first = new FakeS3Server();
    private final FakeS3Server second = new FakeS3Server();
    private final List<String> progress = new ArrayList<>();
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    ComparisonRunTest() throws IOException {}

    @BeforeEach
    void createCheckouts() throws IOException {
        Files.createDirectory(root.resolve("data"));
        launcher("A", LAUNCHER.replace("ENDPOINT", first.endpoint().toString()));
        launcher("B", LAUNCHER.replace("ENDPOINT", second.endpoint().toString()));
    }

    @AfterEach
    void nothingIsLeftBehind() throws IOException {
        first.close();
        second.close();
        assertThat(root.resolve("data")).isEmptyDirectory();
        for (Path file : List.of(root.resolve("A/pids"), root.resolve("B/pids"))) {
            for (String pid : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
                // A process that has not been reaped yet has no command.
                assertThat(
                                ProcessHandle.of(Long.parseLong(pid))
                                        .flatMap(process -> process.info().command()))
                        .isEmpty();
            }
        }
    }

    private void launcher(String checkout, String script) throws IOException {
        Path file = Files.createDirectories(root.resolve(checkout)).resolve("cyxcloud");
        Files.writeString(file, script);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private List<Comparison> run(Consumer<String> listener, Workload... workloads)
            throws IOException, InterruptedException {
        ComparePlan plan =
                new ComparePlan(
                        List.of(workloads),
                        Disks.WIDE,
                        2,
                        Duration.ZERO,
                        Duration.ofMillis(50),
                        Optional.empty(),
                        false,
                        Optional.empty(),
                        false,
                        5);
        return new ComparisonRun(plan, root.resolve("data"), listener)
                .run(
                        new Checkout("A", root.resolve("A")),
                        new Checkout("B", root.resolve("B")),
                        List.of())
                .comparisons();
    }

    private int command(String... options) {
        Stream<String> fixed =
                Stream.of(
                        "compare",
                        "--checkout=" + root.resolve("A"),
                        "--directory=" + root.resolve("data"),
                        "--output=" + root.resolve("report"));
        return new CommandLine(new BenchProvider().command())
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(Stream.concat(fixed, Stream.of(options)).toArray(String[]::new));
    }

    private void runBriefly(String... options) {
        List<String> all = new ArrayList<>(List.of(options));
        all.addAll(List.of("--baseline=" + root.resolve("B"), "--rounds=1", "--seconds=1"));
        all.addAll(List.of("--warmup-seconds=0", "--settle-seconds=1", "--objects=2"));
        assertThat(command(all.toArray(String[]::new))).as("%s", err).isZero();
    }

    @Test
    void serversTakeTurns() throws Exception {
        List<Comparison> results = run(progress::add, PUT, GET);

        assertThat(
                        progress.stream()
                                .filter(line -> line.startsWith(PUT.name() + " round"))
                                .map(line ->
                                        line.substring(line.indexOf("round"), line.indexOf(':'))))
                .containsExactly("round 1/2 A", "round 1/2 B", "round 2/2 A", "round 2/2 B");
        assertThat(results)
                .hasSize(2)
                .flatMap(Comparison::both)
                .allSatisfy(series -> {
                    assertThat(series.errors()).isEmpty();
                    assertThat(series.turns())
                            .map(turn -> turn.burst().count())
                            .containsExactly(8L, 8L);
                });
        assertThat(first.objects.keySet().stream().filter(key -> key.contains("/put/")))
                .hasSizeGreaterThanOrEqualTo(16);
    }

    @Test
    void wrongBytesAreErrorsOfTheServerThatSentThem() throws Exception {
        second.corrupts = true;
        assertThat(run(progress::add, GET))
                .allSatisfy(result -> {
                    assertThat(result.subject().errors()).isEmpty();
                    assertThat(result.peer().errors()).containsEntry("wrong bytes", 16L);
                });
    }

    @Test
    void machinesJoinWithTheirOwnMetadataDirectories() throws IOException {
        String metadata = "--metadata-dir=" + root.resolve("data");
        runBriefly("--workloads=get-4kib-x1", "--machines=3", metadata, metadata);

        List<String> calls = Files.readAllLines(root.resolve("A/arguments"));
        assertThat(calls)
                .map(line -> line.substring(0, line.indexOf(' ')))
                .containsExactly(
                        "server", "join-token", "server", "join-token", "server", "status");
        assertThat(calls.get(4)).contains(metadata, "-0/m3 ", "-1/m3 ", "--join=@", "/m3/d4");
    }

    @ParameterizedTest
    @CsvSource({
        "--disks=4, 0.5, NaN, false",
        "--flush-ms=8, 1, 1.5, true",
        "--flush-ms=8 --metadata-dir=., NaN, 1, false",
        "--flush-ms=2, NaN, NaN, false",
        "--flush-ms=8 --disks=14, NaN, NaN, false",
        "--flush-ms=8 --machines=3, NaN, NaN, false",
        "--flush-ms=8 --baseline=., NaN, NaN, false"
    })
    void targetsApplyOnlyToTheirSetup(String options, double put, double sync, boolean figures) {
        String[] arguments = (options + " --sync=. --workloads=put-4kib-x8,sync").split(" ", -1);
        ComparePlan plan = CommandLine.populateCommand(new BenchCompareCommand(), arguments).plan();

        assertThat(plan.workloads())
                .map(workload -> workload.target().orElse(Double.NaN))
                .containsExactly(put, sync);
        assertThat(plan.hasFigureTargets()).isEqualTo(figures);
    }

    @Test
    void aFailedStartShowsTheServersOutput() throws Exception {
        launcher("B", "#!/bin/sh\necho the port is in use\nexit 3\n");
        assertThatThrownBy(() -> run(progress::add, PUT))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("B exited with code 3", "the port is in use");
    }

    @Test
    void objectsThatCannotBeStoredEndTheRun() {
        second.rejectsPuts = true;
        assertThatThrownBy(() -> run(progress::add, GET))
                .hasMessageContainingAll("could not store", "SlowDown");
    }

    @Test
    void anInterruptRemovesTheServers() {
        Consumer<String> interrupting =
                line -> {
                    if (line.contains("round")) {
                        Thread.currentThread().interrupt();
                    }
                };
        assertThatThrownBy(() -> run(interrupting, PUT)).isInstanceOf(InterruptedException.class);
    }

    @Test
    void theCommandPrintsAndWritesTheReport() {
        runBriefly("--workloads=get-4kib-x8,idle,restart");

        assertThat(root.resolve("A/arguments")).content().hasLineCount(2);
        assertThat(out.toString().replaceAll(" +", " "))
                .contains("threads | 2 / 2 | - |", "flushes/s | - / - |", "| restart: ");
        assertThat(out.toString()).contains("get-4kib", "p99 ms", "CyxCloud / baseline");
        assertThat(root.resolve("report/compare.md")).hasContent(out.toString());
        assertThat(root.resolve("report/compare.json")).isNotEmptyFile();
        assertThat(root.resolve("report/compare.svg")).isNotEmptyFile();
    }

    @Test
    void invalidOptionsSayWhatToDo() {
        assertThat(command("--minio=" + root.resolve("absent"))).isEqualTo(2);
        assertThat(err.toString()).contains("Install the MinIO server");
        assertThat(command("--workloads=get-16mib-degraded")).isEqualTo(2);
        assertThat(err.toString()).contains("such as put-64kib-x8");
        assertThat(command("--garage=/bin/sh")).isEqualTo(2);
        assertThat(err.toString()).contains("--garage needs --disks 1");
        assertThat(command("--workloads=sync")).isEqualTo(2);
        assertThat(err.toString()).contains("need each other");
        assertThat(command("--workloads=idle")).isEqualTo(2);
        assertThat(err.toString()).contains("add a load");
        assertThat(command("--disks=15")).isEqualTo(2);
        assertThat(err.toString()).contains("expected 1 to 14");
        assertThat(command("--baseline=" + root)).isEqualTo(2);
        assertThat(err.toString()).contains("is not a CyxCloud checkout");
    }
}
