package io.cyxcloud.runtime.process;

import io.cyxcloud.events.thread.BackgroundThread;
import io.cyxcloud.runtime.error.OperatorException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Waits for a startup step for as long as it makes progress, and reports that progress.
 *
 * <p>A step describes its state as text. Progress is a state that has not been seen before, so a
 * step that crashes and repeats itself counts as stalled. There is no limit on the total time.
 * Thread-safe.
 */
public final class StartupWatch {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /** Also the delay before the first report, so that a normal start prints little. */
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);

    private static final int REMEMBERED_STATES_MAX = 10_000;

    /** One step of a startup. */
    public interface Step {
        /**
         * Checks the step; may block for a few seconds.
         *
         * @return its current state, which must not contain the elapsed time; empty when it is done
         */
        Optional<String> pending() throws InterruptedException;
    }

    private final Duration stallTimeout;
    private final String hint;
    private final Consumer<String> report;
    private final LongSupplier clockNs;

    /**
     * Creates a watch.
     *
     * @param stallTimeout how long a step may go without progress ({@code kafka.waitMax})
     * @param report receives one line for the operator every few seconds
     */
    public StartupWatch(Duration stallTimeout, Consumer<String> report) {
        this(stallTimeout, "kafka.waitMax", report);
    }

    /**
     * Creates a watch whose timeout is not {@code kafka.waitMax}.
     *
     * @param hint follows the error message in parentheses, and says what to do
     */
    public StartupWatch(Duration stallTimeout, String hint, Consumer<String> report) {
        this(stallTimeout, hint, report, System::nanoTime);
    }

    StartupWatch(
            Duration stallTimeout, String hint, Consumer<String> report, LongSupplier clockNs) {
        this.stallTimeout = stallTimeout;
        this.hint = hint;
        this.report = report;
        this.clockNs = clockNs;
    }

    /**
     * Returns when the step is done.
     *
     * @throws OperatorException when the step has stalled; the message has its last state
     */
    public void await(Step step) throws InterruptedException {
        SequencedSet<String> seen = new LinkedHashSet<>();
        long startNs = clockNs.getAsLong();
        long progressNs = startNs;
        long reportedNs = startNs;
        for (Optional<String> state = step.pending(); state.isPresent(); state = step.pending()) {
            long nowNs = clockNs.getAsLong();
            if (seen.add(state.get()) && seen.size() > 1) {
                progressNs = nowNs;
            } else if (nowNs - progressNs > stallTimeout.toNanos()) {
                throw new OperatorException(
                        "%s; no progress for %d s (%s)"
                                .formatted(state.get(), stallTimeout.toSeconds(), hint));
            }
            if (seen.size() > REMEMBERED_STATES_MAX) {
                seen.removeFirst();
            }
            if (nowNs - reportedNs >= REPORT_INTERVAL.toNanos()) {
                reportedNs = nowNs;
                report(state.get(), nowNs - startNs);
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    /**
     * Reports the progress of blocking recovery in this process until the result is closed. Such
     * work has no deadline: it ends or fails by itself.
     */
    public Reporting reportRecovery(String name) {
        long startNs = clockNs.getAsLong();
        BackgroundThread reporter = new BackgroundThread("startup-progress");
        reporter.start(() -> {
            while (reporter.pause(REPORT_INTERVAL)) {
                String work = ProcessProgress.describe(ProcessHandle.current());
                report(name + " is starting, " + work, clockNs.getAsLong() - startNs);
            }
        });
        return () -> reporter.stop(Duration.ZERO);
    }

    /** Ends {@link #reportRecovery}. */
    public interface Reporting extends AutoCloseable {
        @Override
        void close();
    }

    private void report(String state, long elapsedNs) {
        report.accept(
                "Waiting (%d s): %s".formatted(Duration.ofNanos(elapsedNs).toSeconds(), state));
    }
}
