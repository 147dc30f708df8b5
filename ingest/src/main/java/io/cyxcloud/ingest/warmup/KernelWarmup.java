package io.cyxcloud.ingest.warmup;

import io.cyxcloud.shardstore.hash.Jit;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets the kernels compiled, once per process, on a background thread. Until the optimizing
 * compiler has reached them, vector code and the JDK's cryptography run 20 to 100 times slower. The
 * warm-up affects only speed. Thread-safe.
 */
public final class KernelWarmup {
    private static final Logger LOG = LoggerFactory.getLogger(KernelWarmup.class);

    /** The JIT drops a queued method that has not been called for 50 ms. */
    private static final Duration PAUSE = Duration.ofMillis(5);

    /** On a machine this busy, serving slowly is better than serving later. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(5);

    private static final Thread THREAD =
            Thread.ofPlatform().daemon().name("kernel-warmup").unstarted(KernelWarmup::run);

    private static boolean started;

    private KernelWarmup() {}

    /**
     * Makes the process use scalar kernels until the warm-up has ended. The caller must {@link
     * #start} it later.
     */
    public static synchronized void postpone() {
        if (!started) {
            Jit.reserveVectors(THREAD);
        }
    }

    /** Starts the warm-up unless it was started before, and returns at once. */
    public static synchronized void start() {
        if (!started) {
            postpone();
            THREAD.start();
            started = true;
        }
    }

    /** Starts the warm-up if necessary, and waits up to five seconds for its end. */
    public static void await() throws InterruptedException {
        start();
        var _ = THREAD.join(WAIT_MAX);
    }

    private static void run() {
        try {
            if (Jit.optimizes()) {
                drill();
            }
        } finally {
            Jit.reserveVectors(null);
        }
    }

    private static void drill() {
        long startNs = System.nanoTime();
        try {
            List<String> slow =
                    new Drill(System::nanoTime, () -> Thread.sleep(PAUSE)).run(Exercises.create());
            long elapsedMs = Duration.ofNanos(System.nanoTime() - startNs).toMillis();
            if (slow.isEmpty()) {
                LOG.info("kernels warmed up in {} ms", elapsedMs);
            } else {
                LOG.info("kernels are still slow after a warm-up of {} ms: {}", elapsedMs, slow);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | LinkageError e) {
            LOG.warn("kernel warm-up failed", e);
        }
    }
}
