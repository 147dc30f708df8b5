package io.cyxcloud.perf.compare;

import io.cyxcloud.perf.cluster.BenchServer;
import io.cyxcloud.perf.cluster.ServerProcess;
import io.cyxcloud.perf.measure.Median;
import io.cyxcloud.perf.s3.Payload;
import io.cyxcloud.perf.s3.S3Load;
import io.cyxcloud.server.process.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Measures the {@link Footprint} of one checkout. Not thread-safe. */
final class FootprintRun implements AutoCloseable {
    /** Too large to be stored inline, so a PUT needs the nodes. */
    private static final Payload PAYLOAD = new Payload(256 << 10, 1);

    /** A server starts to write its class archive ten seconds after it is ready. */
    private static final Duration ARCHIVE_DELAY = Duration.ofSeconds(11);

    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Duration BACKOFF = Duration.ofMillis(20);
    private static final Duration ARCHIVE_POLL = Duration.ofMillis(500);
    private static final Pattern CPU_TIMES = Pattern.compile("(?m)^cpu ([\\d.]+) ([\\d.]+)$");

    /** The subcommand that runs the cluster. The baseline has no {@code server} yet. */
    enum Mode {
        DEV,
        SERVER
    }

    private final Checkout checkout;
    private final Mode mode;
    private final Path directory;
    private final Consumer<String> progress;
    private BenchServer server;

    private FootprintRun(Checkout checkout, Mode mode, Path directory, Consumer<String> progress)
            throws IOException, InterruptedException {
        this.checkout = checkout;
        this.mode = mode;
        this.directory = directory;
        this.progress = line -> progress.accept(checkout.name() + ": " + line);
        this.server = start();
    }

    /**
     * Runs all measurements in a new directory under {@code parent}, and deletes it.
     *
     * @param idle how long idle CPU time is measured, after a pause of the same length
     */
    static Footprint measure(
            Checkout checkout,
            Mode mode,
            Path parent,
            int rounds,
            Duration idle,
            Consumer<String> progress)
            throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory(parent, "cyxcloud-footprint");
        try (FootprintRun run = new FootprintRun(checkout, mode, directory, progress)) {
            return run.measure(rounds, idle);
        } finally {
            DirectoryTree.delete(directory);
        }
    }

    private Footprint measure(int rounds, Duration idle) throws IOException, InterruptedException {
        S3Load load = S3Load.open(server.endpoint(), server.credentials());
        load.store(PAYLOAD, 1);
        String data = BenchServer.disk(directory, 1).toString();
        List<List<String>> commands =
                List.of(
                        List.of("--help"),
                        List.of("ls", "--data", data),
                        List.of("status", "--data", data));
        if (mode == Mode.SERVER) {
            progress.accept("waiting for the class archives");
            for (List<String> command : commands) {
                var _ = cpuSeconds(command);
            }
            Thread.sleep(ARCHIVE_DELAY);
            // The archives are written at the lowest priority, so leave the CPU to them.
            server.process().terminate();
            awaitArchives();
        }
        double[] restarts = new double[rounds];
        for (int round = 0; round < rounds; round++) {
            restarts[round] = restart(load);
            progress.accept(String.format(Locale.ROOT, "restart: %.1f s", restarts[round]));
        }

        progress.accept("idle");
        Thread.sleep(idle);
        long startNs = System.nanoTime();
        double before = server.process().cpuSeconds();
        Thread.sleep(idle);
        Usage usage =
                new Usage(
                        server.process().cpuSeconds() - before,
                        (System.nanoTime() - startNs) / 1e9);
        return new Footprint(
                Median.of(restarts),
                100 * usage.cores(),
                server.process().residentBytes() / (double) (1 << 20),
                medianCpuSeconds(commands.get(0), rounds),
                medianCpuSeconds(commands.get(1), rounds),
                medianCpuSeconds(commands.get(2), rounds));
    }

    private BenchServer start() throws IOException, InterruptedException {
        Path data = BenchServer.disk(directory, 1);
        return switch (mode) {
            case DEV ->
                    BenchServer.launch(
                            checkout.name(),
                            List.of(checkout.launcher(), "dev", "--data=" + data),
                            directory,
                            data.resolve("credentials"));
            case SERVER -> checkout.start(4, directory);
        };
    }

    private double restart(S3Load before) throws IOException, InterruptedException {
        server.process().stop();
        long startNs = System.nanoTime();
        server = start();
        S3Load load = before.movedTo(server.endpoint());
        while (true) {
            S3Load.Burst put = load.put(PAYLOAD, 1, Duration.ZERO, 1);
            long elapsedNs = System.nanoTime() - startNs;
            if (put.count() > 0) {
                return elapsedNs / 1e9;
            }
            if (elapsedNs > TIMEOUT.toNanos()) {
                throw server.process().failure("accepts no PUT: " + put.errors());
            }
            Thread.sleep(BACKOFF);
        }
    }

    private double medianCpuSeconds(List<String> arguments, int rounds)
            throws IOException, InterruptedException {
        double[] seconds = new double[rounds];
        for (int round = 0; round < rounds; round++) {
            seconds[round] = cpuSeconds(arguments);
        }
        return Median.of(seconds);
    }

    /** Returns the user and system time of a command, including its launcher. */
    private double cpuSeconds(List<String> arguments) throws IOException, InterruptedException {
        String timed = "LC_NUMERIC=C; TIMEFORMAT='cpu %U %S'; time \"$0\" \"$@\"";
        List<String> command = new ArrayList<>(List.of("bash", "-c", timed, checkout.launcher()));
        command.addAll(arguments);
        ProcessBuilder builder = BenchServer.isolated(command, directory);
        builder.environment().remove("LC_ALL");
        String name = checkout.name() + " " + arguments.getFirst();
        try (ServerProcess process =
                new ServerProcess(name, builder, directory.resolve("command"))) {
            // A failed command is cheap. The exit code 1 of status only means "degraded".
            int exitCode = process.awaitExit();
            if (exitCode > (arguments.getFirst().equals("status") ? 1 : 0)) {
                throw process.failure("exited with code " + exitCode);
            }
            Matcher times = CPU_TIMES.matcher(process.output());
            if (!times.find()) {
                throw process.failure("did not report its CPU time");
            }
            return Double.parseDouble(times.group(1)) + Double.parseDouble(times.group(2));
        }
    }

    /** Waits for the launcher's background processes, which are not all descendants of this one. */
    private void awaitArchives() throws IOException, InterruptedException {
        String writer = checkout.home().toRealPath().resolve(BenchServer.LAUNCHER) + " --archive";
        long startNs = System.nanoTime();
        while (ProcessHandle.allProcesses()
                .anyMatch(one -> one.info().commandLine().orElse("").contains(writer))) {
            if (System.nanoTime() - startNs > TIMEOUT.toNanos()) {
                throw new IOException(
                        "the class archives were not written within "
                                + TIMEOUT.toMinutes()
                                + " minutes: stop other work on this machine");
            }
            Thread.sleep(ARCHIVE_POLL);
        }
    }

    @Override
    public void close() {
        server.process().close();
    }
}
