package io.cyxcloud.perf.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.perf.BenchProvider;
import io.cyxcloud.perf.compare.Workload.Metric;
import io.cyxcloud.perf.compare.Workload.Verb;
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
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Runs comparisons of checkouts whose launchers are scripts that point to fake servers. */
class ComparisonRunTest {
    private static final Workload PUT = Workload.of("put", Verb.PUT, 1_000);
    private static final Workload GET = Workload.of("get", Verb.GET, 1_000);

    private static final String LAUNCHER =
            """
            #!/bin/sh
            home=$(dirname "$0")
            echo "$@" >>"$home/arguments"
            mkdir -p d1/cluster
            printf 'aws_access_key_id = key\\naws_secret_access_key = secret\\n' >d1/cluster/credentials
            (exec sleep 600) &
            echo $! >>"$home/pids"
            echo $$ >>"$home/pids"
            printf '  endpoint    ENDPOINT\\nReady in 0.1 s.\\n'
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
                        Duration.ZERO,
                        5);
        return new ComparisonRun(plan, root.resolve("data"), listener)
                .run(
                        new Checkout("A", root.resolve("A")),
                        new Checkout("B", root.resolve("B")),
                        workloads[0].layout());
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

    @Test
    void serversTakeTurns() throws Exception {
        List<Comparison> results = run(progress::add, PUT, GET, GET.range(100));

        assertThat(
                        progress.stream()
                                .filter(line -> line.startsWith("put round"))
                                .map(line -> line.substring(0, line.indexOf(':'))))
                .containsExactly(
                        "put round 1/2 A", "put round 1/2 B", "put round 2/2 A", "put round 2/2 B");
        assertThat(results)
                .hasSize(3)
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
        assertThat(run(progress::add, GET, GET.range(100)))
                .allSatisfy(result -> {
                    assertThat(result.subject().errors()).isEmpty();
                    assertThat(result.peer().errors()).containsEntry("wrong bytes", 16L);
                });
    }

    @Test
    void eachFirstRequestGetsANewServer() throws Exception {
        Comparison result = run(progress::add, PUT.inFlight(1).expect(Metric.FIRST, 3)).getFirst();

        assertThat(result.subject().firstMs()).hasSize(2);
        assertThat(Files.readAllLines(root.resolve("A/arguments")))
                .hasSize(3)
                .doesNotHaveDuplicates();
    }

    @Test
    void degradedReadsPullDisks() throws Exception {
        assertThat(run(progress::add, GET.overTcp(2))).hasSize(1);

        assertThat(progress).contains("pulling 2 disks of A", "pulling 2 disks of B");
        assertThat(root.resolve("B/arguments"))
                .content()
                .contains("server", "/d14", "net.transport=tcp");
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
        int exit =
                command(
                        "--baseline=" + root.resolve("B"),
                        "--workloads=get-4kib",
                        "--rounds=1",
                        "--seconds=1",
                        "--warmup-seconds=0",
                        "--settle-seconds=0",
                        "--objects=2");

        assertThat(exit).as(err.toString()).isZero();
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
        assertThat(err.toString()).contains("is not one of", "put-4kib");
        assertThat(command("--baseline=" + root.resolve("B"), "--disks=4")).isEqualTo(2);
        assertThat(err.toString()).contains("get-16mib-degraded needs 14 plain directories");
        assertThat(command("--warmup-seconds=61")).isEqualTo(2);
        assertThat(err.toString()).contains("expected 0 to 60");
        assertThat(command("--baseline=" + root)).isEqualTo(2);
        assertThat(err.toString()).contains("is not a CyxCloud checkout");
    }
}
