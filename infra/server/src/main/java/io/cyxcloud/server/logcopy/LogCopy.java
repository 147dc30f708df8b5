package io.cyxcloud.server.logcopy;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.server.logcopy.core.ExportManifest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains an export of the event log on a node's disk, in case the brokers and all other exports
 * are lost. A background thread follows the log. Failures are logged once and retried with
 * exponential backoff, and never block the node.
 */
public final class LogCopy implements AutoCloseable {
    /**
     * The subdirectory of the node's first data directory. It holds one export per Kafka cluster.
     */
    public static final String DIRECTORY = "log-copy";

    private static final Logger LOG = LoggerFactory.getLogger(LogCopy.class);

    /** Steps are small, because a node has little memory and its own work to do between them. */
    private static final int STEP_BYTES_MAX = 4 << 20;

    private static final Duration STEP_DELAY = Duration.ofMillis(200);
    private static final Duration BACKOFF_MAX = Duration.ofMinutes(10);
    private static final Duration CLOSE_MAX = Duration.ofSeconds(3);

    private final KafkaAccess kafka;
    private final Path directory;
    private final long bytesMax;
    private final long intervalMs;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread;
    private long backoffMs; // this field and the next are confined to the copy thread
    private String lastFailure = "";

    /**
     * Starts copying, resuming any export already in the directory.
     *
     * @param node the node's first data directory
     * @param bytesMax the size limit for all copies together
     * @param interval the interval at which the log is polled
     */
    public LogCopy(KafkaAccess kafka, Path node, long bytesMax, Duration interval) {
        this.kafka = kafka;
        this.directory = node.resolve(DIRECTORY);
        this.bytesMax = bytesMax;
        this.intervalMs = interval.toMillis();
        this.backoffMs = intervalMs;
        this.thread = Thread.ofPlatform().daemon().name("log-copy").start(this::run);
    }

    /** Copies the log's remaining records if the brokers respond, waiting a few seconds at most. */
    @Override
    public void close() {
        closed.countDown();
        try {
            if (!thread.join(CLOSE_MAX)) {
                thread.interrupt();
                var _ = thread.join(CLOSE_MAX);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try {
            do {
                try {
                    follow();
                    return;
                } catch (IOException | RuntimeException e) {
                    logStatus(String.valueOf(e.getMessage()));
                }
                backoffMs = Math.min(2 * backoffMs, BACKOFF_MAX.toMillis());
            } while (!awaitClose(backoffMs));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // interrupted by close()
        }
    }

    /** Copies until closed. */
    private void follow() throws IOException, InterruptedException {
        Archive archive = new BoundedArchiveDirectory(directory, logId(), bytesMax);
        try (LogExport export = new LogExport(kafka, archive, STEP_BYTES_MAX, this::throttle)) {
            do {
                var _ = export.runIfChanged();
                backoffMs = intervalMs;
                logStatus("");
            } while (!awaitClose(intervalMs));
            var _ = export.run();
        }
    }

    /** Logs when copying stalls, with the reason, and when it resumes. */
    private void logStatus(String failure) {
        if (failure.equals(lastFailure)) {
            return;
        }
        lastFailure = failure;
        if (failure.isEmpty()) {
            LOG.info("{}: log copy resumed", directory);
        } else {
            LOG.warn("{}: log copy paused: {}", directory, failure);
        }
    }

    /** Returns the log's identity, which changes after an import or a reconciliation. */
    private String logId() throws InterruptedException {
        try (Admin admin = Admin.create(kafka.with(Map.of("client.id", "cyxcloud-log-copy")))) {
            return new LogIdentity(kafka, admin).current();
        }
    }

    /** Throttles catch-up, so that a large backlog does not load the disk. */
    private void throttle(ExportManifest manifest) {
        if (!manifest.consistent()) {
            try {
                var _ = awaitClose(STEP_DELAY.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private boolean awaitClose(long ms) throws InterruptedException {
        return closed.await(ms, TimeUnit.MILLISECONDS);
    }
}
