package io.cyxcloud.server.process;

import io.cyxcloud.server.error.OperatorException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Supervises child processes. It reports a child that exits unexpectedly and, if enabled, restarts
 * it with exponential backoff. Children are stopped by stage, highest stage first. Thread-safe.
 */
public final class Supervisor implements AutoCloseable {
    private static final Duration BACKOFF_MIN = Duration.ofMillis(500);
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(30);

    /** A child that ran this long has its backoff reset. */
    private static final Duration STABLE_UPTIME = Duration.ofSeconds(60);

    /** A child that exits this many times during startup is considered unable to start. */
    private static final int START_FAILURES_MAX = 3;

    private final boolean restart;
    private final Consumer<String> report;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("supervisor").factory());
    private final Map<String, Child> children = new HashMap<>();
    private boolean stopping;

    private static final class Child {
        private final ChildProcess.Spec spec;
        private final int stage;
        private @Nullable ChildProcess process;
        private boolean shouldRun = true;
        private long startedNs;
        private int exitCount;
        private String lastError = "";
        private Duration backoff = BACKOFF_MIN;

        Child(ChildProcess.Spec spec, int stage) {
            this.spec = spec;
            this.stage = stage;
        }
    }

    /**
     * Creates a supervisor.
     *
     * @param restart whether to restart children that exit
     * @param report receives status lines for the operator, on any thread
     */
    public Supervisor(boolean restart, Consumer<String> report) {
        this.restart = restart;
        this.report = report;
    }

    /** Starts a child and assigns it to a shutdown stage. */
    public synchronized void start(ChildProcess.Spec spec, int stage) throws IOException {
        if (stopping) {
            throw new IOException(spec.name() + " was not started: the cluster is stopping");
        }
        Child child = new Child(spec, stage);
        children.put(spec.name(), child);
        launch(child);
    }

    /**
     * The startup progress of children, for a {@link StartupWatch}.
     *
     * @return empty when the roles of all of them have started
     * @throws OperatorException when one has exited and will not be started again, or keeps exiting
     */
    public synchronized Optional<String> startupProgress(List<String> names) {
        List<String> pending = new ArrayList<>();
        for (String name : names) {
            Child child = child(name);
            if (child.exitCount >= (restart ? START_FAILURES_MAX : 1)) {
                throw new OperatorException(
                        "%s failed to start%s; see %s"
                                .formatted(name, child.lastError, child.spec.logFile()));
            }
            ChildProcess process = child.process;
            if (process == null || !process.isAlive()) {
                pending.add(name + " has exited");
            } else if (!process.output().hasStarted()) {
                pending.add(name + " is starting, " + process.describeProgress());
            }
        }
        return pending.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", pending));
    }

    /** Returns the process id of a running child. */
    public synchronized long pid(String name) {
        ChildProcess process = child(name).process;
        if (process == null) {
            throw new IllegalStateException(name + " is not running");
        }
        return process.pid();
    }

    /** Kills a child like {@code kill -9}. It is not restarted automatically. */
    public void kill(String name) {
        ChildProcess process;
        synchronized (this) {
            Child child = child(name);
            child.shouldRun = false;
            process = child.process;
        }
        if (process != null) {
            process.kill();
        }
    }

    @Override
    public void close() {
        Map<Integer, List<ChildProcess>> byStage = new HashMap<>();
        synchronized (this) {
            stopping = true;
            timer.shutdownNow();
            for (Child child : children.values()) {
                if (child.process != null) {
                    byStage.computeIfAbsent(child.stage, _ -> new ArrayList<>()).add(child.process);
                }
            }
        }
        Set<Integer> stages = new TreeSet<>(byStage.keySet()).descendingSet();
        for (int stage : stages) {
            List<ChildProcess> processes = byStage.getOrDefault(stage, List.of());
            processes.forEach(ChildProcess::requestStop);
            // Stop in parallel, because brokers stopped one by one would each wait for the others'
            // votes.
            processes.parallelStream().forEach(ChildProcess::close);
        }
    }

    private Child child(String name) {
        Child child = children.get(name);
        if (child == null) {
            throw new IllegalArgumentException("unknown child process " + name);
        }
        return child;
    }

    private void launch(Child child) throws IOException {
        ChildProcess process = ChildProcess.start(child.spec);
        child.process = process;
        child.startedNs = System.nanoTime();
        var _ = process.exit().thenAccept(code -> onExit(child, process, code));
    }

    private synchronized void onExit(Child child, ChildProcess process, int code) {
        if (stopping || !child.shouldRun || child.process != process) {
            return;
        }
        child.exitCount++;
        child.lastError = process.output().error().map(error -> ": " + error).orElse("");
        String name = child.spec.name();
        String message = name + " exited with code " + code + ", see " + child.spec.logFile();
        if (!restart) {
            report.accept(message);
            return;
        }
        if (System.nanoTime() - child.startedNs > STABLE_UPTIME.toNanos()) {
            child.backoff = BACKOFF_MIN;
        }
        report.accept(
                "%s; restarting in %.1f s".formatted(message, child.backoff.toMillis() / 1e3));
        var _ =
                timer.schedule(
                        () -> relaunch(child), child.backoff.toMillis(), TimeUnit.MILLISECONDS);
        Duration doubled = child.backoff.multipliedBy(2);
        child.backoff = doubled.compareTo(BACKOFF_MAX) < 0 ? doubled : BACKOFF_MAX;
    }

    private synchronized void relaunch(Child child) {
        if (stopping || !child.shouldRun) {
            return;
        }
        try {
            launch(child);
        } catch (IOException e) {
            report.accept(child.spec.name() + " cannot be started: " + e.getMessage());
        }
    }
}
