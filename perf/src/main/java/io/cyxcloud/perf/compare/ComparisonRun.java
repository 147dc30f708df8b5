package io.cyxcloud.perf.compare;

import io.cyxcloud.perf.compare.Series.Turn;
import io.cyxcloud.perf.compare.Workload.Metric;
import io.cyxcloud.perf.compare.Workload.Verb;
import io.cyxcloud.perf.measure.ProcessTable;
import io.cyxcloud.perf.s3.Payload;
import io.cyxcloud.perf.s3.S3Load.Burst;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Compares two products on the workloads of one layout. Both servers run throughout, and each
 * workload is a sequence of alternating turns. From the first turn on, all CPU time of a server is
 * either charged to one of its own workloads or counted as idling (decision D195). Not thread-safe;
 * an interrupt ends the run and removes the servers.
 */
final class ComparisonRun {
    /** Several passes, so that the JIT compiler sees the whole mix before the measurement. */
    private static final int WARMUP_PASSES = 3;

    /** The failure detector needs 10 s. */
    private static final Duration DETECTION_TIME_MAX = Duration.ofSeconds(15);

    private static final long SEED = 1;

    private final ComparePlan plan;
    private final Path directory;
    private final Consumer<String> progress;
    private final Map<Integer, Payload> payloads = new HashMap<>();

    /** One server's measurements of one workload, while they are collected. */
    private static final class Tally {
        private final List<Turn> turns = new ArrayList<>();
        private final List<Double> firstMs = new ArrayList<>();
        private Usage betweenTurns = Usage.NONE;

        Series series(Contender server, double idleCores) {
            return new Series(server.name(), turns, betweenTurns, idleCores, firstMs);
        }
    }

    /**
     * Creates a run.
     *
     * @param directory the parent of the servers' temporary directories
     * @param progress receives one line per step
     */
    ComparisonRun(ComparePlan plan, Path directory, Consumer<String> progress) {
        this.plan = plan;
        this.directory = directory;
        this.progress = progress;
    }

    /**
     * Returns one comparison per workload of the layout.
     *
     * @throws IOException if a server does not start, exits, or cannot store the objects to read
     */
    List<Comparison> run(Product subject, Product peer, Layout layout)
            throws IOException, InterruptedException {
        List<Workload> workloads = plan.workloadsIn(layout);
        if (workloads.isEmpty()) {
            return List.of();
        }
        List<List<Tally>> tallies = new ArrayList<>();
        for (Workload workload : workloads) {
            tallies.add(List.of(new Tally(), new Tally()));
            if (workload.metric() == Metric.FIRST) {
                measureFirstRequests(List.of(subject, peer), workload, tallies.getLast());
            }
        }
        try (Contender first = start(subject, layout);
                Contender second = start(peer, layout)) {
            List<Contender> servers = List.of(first, second);
            // The subject's deferred work from its warm-up runs during the peer's.
            for (Contender server : servers) {
                warmUp(server, workloads);
            }
            for (int i = 0; i < workloads.size(); i++) {
                prepare(servers, workloads.get(i));
                measure(servers, workloads.get(i), tallies.get(i));
            }
            double[] idleCores = settle(servers, workloads.getLast(), tallies.getLast());
            List<Comparison> comparisons = new ArrayList<>();
            for (int i = 0; i < workloads.size(); i++) {
                comparisons.add(
                        new Comparison(
                                workloads.get(i),
                                tallies.get(i).get(0).series(first, idleCores[0]),
                                tallies.get(i).get(1).series(second, idleCores[1])));
            }
            progress.accept("removing the servers and their data");
            return comparisons;
        }
    }

    private Contender start(Product product, Layout layout)
            throws IOException, InterruptedException {
        progress.accept("starting " + product.name() + (layout == Layout.TCP ? " over TCP" : ""));
        return Contender.start(product, layout, plan.disks(), directory);
    }

    /** Starts each product once per round, alone, and times its first request. */
    private void measureFirstRequests(
            List<Product> products, Workload workload, List<Tally> tallies)
            throws IOException, InterruptedException {
        Payload payload = payload(workload);
        for (int round = 0; round < plan.rounds(); round++) {
            for (int i = 0; i < products.size(); i++) {
                try (Contender server = start(products.get(i), workload.layout())) {
                    Burst burst = server.run(workload, payload, Duration.ZERO);
                    if (!burst.errors().isEmpty()) {
                        throw new IOException(
                                "the first request to "
                                        + server.name()
                                        + " failed: "
                                        + burst.errors());
                    }
                    tallies.get(i).firstMs.add(burst.p50Ms());
                    report(
                            "%s %s: the first request took %.0f ms",
                            workload.name(), server.name(), burst.p50Ms());
                }
            }
        }
    }

    private void warmUp(Contender server, List<Workload> workloads)
            throws IOException, InterruptedException {
        report("warming up %s for %d s", server.name(), plan.warmup().toSeconds());
        long endNs = System.nanoTime() + plan.warmup().toNanos();
        // Reversed, so that the small writes, whose work is deferred, come as early as possible.
        List<Workload> pass = workloads.reversed().stream().map(Workload::forWarmup).toList();
        for (Workload workload : pass) {
            store(server, workload);
        }
        int stepCount = WARMUP_PASSES * pass.size();
        for (int step = 0; step < stepCount && endNs - System.nanoTime() > 0; step++) {
            Workload workload = pass.get(step % pass.size());
            // One spare share leaves time for the last requests to finish.
            long shareNs = (endNs - System.nanoTime()) / (stepCount - step + 1);
            Burst burst = server.run(workload, payload(workload), Duration.ofNanos(shareNs));
            if (!burst.errors().isEmpty()) {
                report(
                        "%s %s: errors during the warm-up: %s",
                        workload.name(), server.name(), burst.errors());
            }
        }
    }

    private void prepare(List<Contender> servers, Workload workload)
            throws IOException, InterruptedException {
        for (Contender server : servers) {
            store(server, workload);
            if (workload.disksDown() > 0) {
                report("pulling %d disks of %s", workload.disksDown(), server.name());
                server.pullDisks(workload.disksDown());
                Duration detection = shorter(DETECTION_TIME_MAX, plan.warmup());
                Burst burst = server.run(workload, payload(workload), detection);
                if (!burst.errors().isEmpty()) {
                    report(
                            "%s %s: errors before the measurement: %s",
                            workload.name(), server.name(), burst.errors());
                }
            }
        }
    }

    private void store(Contender server, Workload workload)
            throws IOException, InterruptedException {
        if (workload.verb() == Verb.GET) {
            server.store(payload(workload), plan.objectCount(workload));
        }
    }

    private void measure(List<Contender> servers, Workload workload, List<Tally> tallies)
            throws IOException, InterruptedException {
        Payload payload = payload(workload);
        List<Usage> lastReadings = Background.read(servers);
        for (int round = 1; round <= plan.rounds(); round++) {
            for (int i = 0; i < servers.size(); i++) {
                Contender server = servers.get(i);
                Tally tally = tallies.get(i);
                Usage before = server.usage();
                DeviceWork workBefore = server.deviceWork();
                double clientBefore = ProcessTable.ownCpuSeconds();
                Burst burst = server.run(workload, payload, plan.turn());
                double clientSeconds = ProcessTable.ownCpuSeconds() - clientBefore;
                Usage after = server.usage();
                Turn turn =
                        new Turn(
                                burst,
                                after.minus(before).cpuSeconds(),
                                clientSeconds,
                                server.deviceWork().minus(workBefore));
                tally.turns.add(turn);
                tally.betweenTurns = tally.betweenTurns.plus(before.minus(lastReadings.get(i)));
                lastReadings.set(i, after);
                report(
                        "%s round %d/%d %s: %s",
                        workload.name(),
                        round,
                        plan.rounds(),
                        server.name(),
                        CompareReport.summary(workload, turn));
                Background.awaitQuiet(server, plan.turn().dividedBy(2));
            }
        }
        chargeSince(lastReadings, servers, tallies);
    }

    /** Charges late work to the last workload, and returns each server's idle usage in cores. */
    private double[] settle(List<Contender> servers, Workload last, List<Tally> tallies)
            throws IOException, InterruptedException {
        Duration duration =
                last.verb() == Verb.PUT
                        ? plan.settle()
                        : shorter(plan.settle(), Background.WINDOW.multipliedBy(2));
        report("measuring deferred and idle work for at least %d s", duration.toSeconds());
        List<Usage> before = Background.read(servers);
        double[] idleCores = Background.watch(servers, duration);
        chargeSince(before, servers, tallies);
        return idleCores;
    }

    private static void chargeSince(
            List<Usage> readings, List<Contender> servers, List<Tally> tallies) throws IOException {
        for (int i = 0; i < servers.size(); i++) {
            Tally tally = tallies.get(i);
            tally.betweenTurns =
                    tally.betweenTurns.plus(servers.get(i).usage().minus(readings.get(i)));
        }
    }

    private Payload payload(Workload workload) {
        return payloads.computeIfAbsent(workload.objectBytes(), size -> new Payload(size, SEED));
    }

    @SuppressWarnings("AnnotateFormatMethod") // Error Prone's annotations are not a dependency
    private void report(String format, Object... arguments) {
        progress.accept(String.format(Locale.ROOT, format, arguments));
    }

    private static Duration shorter(Duration left, Duration right) {
        return left.compareTo(right) < 0 ? left : right;
    }
}
