package io.cyxcloud.tools.transfer;

import io.cyxcloud.events.value.Plural;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Tracks the progress of a transfer and draws a progress bar on interactive terminals. Thread-safe.
 */
public final class TransferProgress implements AutoCloseable {
    private static final int BAR_WIDTH = 30;
    private static final long REDRAW_INTERVAL_MS = 200;
    private static final double MIB = 1 << 20;
    private static final String LINE_START = "\r\033[K";

    private final PrintWriter err;
    private final int fileTotal;
    private final long byteTotal;
    private final long startNs = System.nanoTime();
    private final LongAdder files = new LongAdder();
    private final LongAdder bytes = new LongAdder();
    private final ScheduledExecutorService clock =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("progress").factory());
    private final boolean interactive;

    /** The result of a transfer. {@code bytes} includes the bytes of failed copies. */
    public record Outcome(long copied, long failed, long bytes, double seconds) {
        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "%,d of %s copied, %,.1f MiB in %.1f s",
                    copied,
                    Plural.of(copied + failed, "file"),
                    bytes / MIB,
                    seconds);
        }
    }

    /**
     * Starts tracking.
     *
     * @param interactive whether {@code err} is an interactive terminal
     */
    public TransferProgress(PrintWriter err, boolean interactive, int fileTotal, long byteTotal) {
        this.err = err;
        this.interactive = interactive;
        this.fileTotal = fileTotal;
        this.byteTotal = byteTotal;
        if (interactive) {
            var _ =
                    clock.scheduleAtFixedRate(
                            this::draw,
                            REDRAW_INTERVAL_MS,
                            REDRAW_INTERVAL_MS,
                            TimeUnit.MILLISECONDS);
        }
    }

    /** Adds transferred bytes. The count is negative when a retry discards progress. */
    public void addBytes(long byteCount) {
        bytes.add(byteCount);
    }

    /** Counts a completed file. */
    public void fileCompleted() {
        files.increment();
    }

    /** Prints a permanent line above the progress bar. */
    public void printLine(String line) {
        synchronized (err) {
            err.println((interactive ? LINE_START : "") + line);
            err.flush();
        }
    }

    private void draw() {
        synchronized (err) {
            err.print(LINE_START + line(bytes.sum(), System.nanoTime() - startNs));
            err.flush();
        }
    }

    private String line(long done, long elapsedNs) {
        double part = byteTotal == 0 ? 1 : Math.min(1.0, done / (double) byteTotal);
        int filled = (int) (part * BAR_WIDTH);
        double perSecond = done * 1e9 / Math.max(1, elapsedNs);
        return String.format(
                Locale.ROOT,
                "[%s%s] %3.0f %%  %,d of %s  %,.1f of %,.1f MiB  %,.1f MiB/s%s",
                "#".repeat(filled),
                ".".repeat(BAR_WIDTH - filled),
                part * 100,
                files.sum(),
                Plural.of(fileTotal, "file"),
                done / MIB,
                byteTotal / MIB,
                perSecond / MIB,
                done == 0
                        ? ""
                        : "  " + (long) (Math.max(0, byteTotal - done) / perSecond) + " s left");
    }

    /** Returns the totals so far. */
    public Outcome outcome() {
        long copied = files.sum();
        double seconds = (System.nanoTime() - startNs) / 1e9;
        return new Outcome(copied, fileTotal - copied, bytes.sum(), seconds);
    }

    @Override
    public void close() {
        clock.shutdownNow();
        if (interactive) {
            synchronized (err) {
                err.print(LINE_START);
                err.flush();
            }
        }
    }
}
