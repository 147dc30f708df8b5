package io.cyxcloud.perf.compare;

import io.cyxcloud.perf.compare.Series.Turn;
import io.cyxcloud.perf.compare.Workload.Verb;
import io.cyxcloud.perf.measure.ProcStat;
import io.cyxcloud.perf.s3.Payload;
import io.cyxcloud.perf.s3.S3Load.Burst;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * Compares two products. Both servers run throughout, and each workload is a sequence of
 * alternating turns. From the first turn on, all CPU time of a server is either charged to one of
 * its own workloads or counted as idling. Not thread-safe; an interrupt ends the run and removes
 * the servers.
 */
final class ComparisonRun {
    /** Several passes, so that the JIT compiler sees the whole mix before the measurement. */
    private static final int WARMUP_PASSES = 3;

    /** Programs without a JIT compiler get this fraction of the warm-up. */
    private static final int NATIVE_WARMUP_DIVISOR = 3;

    private static final Duration QUIET_WINDOW = Duration.ofMillis(200);
    private static final double QUIET_CORES_MAX = 0.25;
    private static final double FLUSHES_PER_PUT_MAX = 20;

    /** A third of the time that commit 1df7cfa0 took on two cores. */
    private static final double RESTART_SECONDS_MAX = 17.8 / 3;

    private static final long SEED = 1;

    private final ComparePlan plan;
    private final Path directory;
    private final Consumer<String> progress;
    private final Map<Integer, Payload> payloads = new HashMap<>();

    /** One server's measurements of one workload, while they are collected. */
    private static final class Tally {
        private final List<Turn> turns = new ArrayList<>();
        private Usage betweenTurns = Usage.NONE;
        private long lastTurnEndNs;

        Series series(Contender server, double idleCores) {
            return new Series(server.name(), turns, betweenTurns, idleCores);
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
     * Runs the plan, and returns a report with these conditions.
     *
     * @throws IOException if a server does not start, exits, or cannot store the objects to read
     */
    CompareReport run(Product subject, Product peer, List<String> conditions)
            throws IOException, InterruptedException {
        List<Workload> workloads = plan.workloads();
        try (Contender first = start(subject);
                Contender second = start(peer)) {
            List<Contender> servers = List.of(first, second);
            // The subject's deferred work from its warm-up runs during the peer's.
            warmUp(first, plan.warmup());
            int divisor = peer instanceof Checkout ? 1 : NATIVE_WARMUP_DIVISOR;
            warmUp(second, plan.warmup().dividedBy(divisor));
            subject.awaitInstalled();
            peer.awaitInstalled();
            List<List<Tally>> tallies = new ArrayList<>();
            for (Workload workload : workloads) {
                store(first, workload);
                store(second, workload);
                tallies.add(List.of(new Tally(), new Tally()));
                measure(servers, workload, tallies.getLast());
            }
            List<Figure> figures = new ArrayList<>();
            double[] idleCores = {0, 0};
            if (plan.idleAfter().isPresent()) {
                List<Idle> idle = idle(servers, tallies.getLast(), plan.idleAfter().get());
                figures.addAll(idle.get(0).against(idle.get(1)));
                Arrays.setAll(idleCores, i -> idle.get(i).quietestCores());
            }
            if (plan.restarts()) {
                figures.add(restart(first, second));
            }
            List<Comparison> comparisons = new ArrayList<>();
            for (int i = 0; i < workloads.size(); i++) {
                Series own = tallies.get(i).get(0).series(first, idleCores[0]);
                Series other = tallies.get(i).get(1).series(second, idleCores[1]);
                comparisons.add(new Comparison(workloads.get(i), own, other));
                if (workloads.get(i).name().equals(Workload.LONE_PUT.name())) {
                    figures.addFirst(
                            new Figure(
                                    Workload.LONE_PUT.name() + ": flushes",
                                    own.median(own::flushes),
                                    other.median(other::flushes),
                                    FLUSHES_PER_PUT_MAX));
                }
            }
            if (!plan.hasFigureTargets()) {
                figures.replaceAll(Figure::withoutTarget);
            }
            progress.accept("removing the servers and their data");
            return new CompareReport(conditions, comparisons, figures);
        }
    }

    private Contender start(Product product) throws IOException, InterruptedException {
        progress.accept("starting " + product.name());
        return new Contender(product, plan.disks(), directory);
    }

    private void warmUp(Contender server, Duration duration)
            throws IOException, InterruptedException {
        report("warming up %s for %d s", server.name(), duration.toSeconds());
        long endNs = System.nanoTime() + duration.toNanos();
        // Reversed, so that the small writes, whose work is deferred, come as early as possible.
        List<Workload> pass =
                plan.workloads().reversed().stream().flatMap(Workload::forWarmup).toList();
        for (Workload workload : pass) {
            store(server, workload);
        }
        int stepCount = WARMUP_PASSES * pass.size();
        for (int step = 0; step < stepCount && endNs - System.nanoTime() > 0; step++) {
            Workload workload = pass.get(step % pass.size());
            long shareNs = (endNs - System.nanoTime()) / (stepCount - step);
            Burst burst = server.run(workload, payload(workload), Duration.ofNanos(shareNs));
            if (!burst.errors().isEmpty()) {
                report(
                        "%s %s: errors during the warm-up: %s",
                        workload.name(), server.name(), burst.errors());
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
        List<Usage> lastReadings = Arrays.asList(servers.get(0).usage(), servers.get(1).usage());
        for (int round = 1; round <= plan.rounds(); round++) {
            for (int i = 0; i < servers.size(); i++) {
                Contender server = servers.get(i);
                Tally tally = tallies.get(i);
                Usage before = server.usage();
                DeviceWork workBefore = server.deviceWork();
                double clientBefore = clientCpuSeconds();
                Burst burst =
                        workload.verb() == Verb.SYNC
                                ? server.sync(plan.tree().orElseThrow())
                                : server.run(workload, payload(workload), plan.turn());
                tally.lastTurnEndNs = System.nanoTime();
                double clientSeconds = clientCpuSeconds() - clientBefore;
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
                awaitQuiet(server);
            }
        }
        chargeSince(lastReadings, servers, tallies);
    }

    /** Includes the child processes that have ended, such as the AWS CLI. */
    private static double clientCpuSeconds() throws IOException {
        ProcStat own = ProcStat.parse(Files.readString(Path.of("/proc/self/stat")));
        return (double) own.cpuTicks() / ProcStat.TICKS_PER_SECOND;
    }

    /** Waits up to half a turn, until a turn's remaining work would not slow the other server. */
    private void awaitQuiet(Contender server) throws IOException, InterruptedException {
        long left = plan.turn().dividedBy(QUIET_WINDOW) / 2;
        while (left > 0 && server.coresDuring(QUIET_WINDOW) > QUIET_CORES_MAX) {
            left--;
        }
    }

    /** Observes each server from a delay after its own last turn, which pays for late work. */
    private List<Idle> idle(List<Contender> servers, List<Tally> tallies, Duration delay)
            throws IOException, InterruptedException {
        Duration duration = delay.dividedBy(3);
        report("idling for %d s, then measuring for %d s", delay.toSeconds(), duration.toSeconds());
        List<Usage> before = List.of(servers.get(0).usage(), servers.get(1).usage());
        List<Callable<Idle>> tasks = new ArrayList<>();
        for (int i = 0; i < servers.size(); i++) {
            Contender server = servers.get(i);
            long startNs = tallies.get(i).lastTurnEndNs + delay.toNanos();
            tasks.add(() -> {
                Thread.sleep(Duration.ofNanos(startNs - System.nanoTime()));
                return Idle.measure(server, duration);
            });
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Idle>> results = threads.invokeAll(tasks);
            chargeSince(before, servers, tallies);
            return List.of(results.get(0).get(), results.get(1).get());
        } catch (ExecutionException e) {
            throw new IOException(e);
        }
    }

    private Figure restart(Contender subject, Contender peer)
            throws IOException, InterruptedException {
        progress.accept("restarting the servers");
        // The peer is first, because a JVM stays busy for a while after its start.
        double peerSeconds = peer.restartSeconds();
        awaitQuiet(peer);
        double seconds = subject.restartSeconds();
        return new Figure("restart: s to the first PUT", seconds, peerSeconds, RESTART_SECONDS_MAX);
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
}
