package io.cyxcloud.infra.archive;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.infra.archive.core.Cut;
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
 * Keeps an export of the event log on a node's disk, for when the brokers and every other export
 * are lost. One thread of its own follows the log; whatever fails is logged once and tried again,
 * ever more seldom, and the node never waits for it.
 */
public final class LogCopy implements AutoCloseable {
    /** In a node's first folder; it has a folder for each Kafka cluster that there was. */
    public static final String FOLDER = "log-copy";

    private static final Logger LOG = LoggerFactory.getLogger(LogCopy.class);

    /** A node has little memory, and its own work to do between two steps. */
    private static final int STEP_BYTES_MAX = 4 << 20;

    private static final Duration BETWEEN_STEPS = Duration.ofMillis(200);
    private static final Duration PAUSE_MAX = Duration.ofMinutes(10);
    private static final Duration CLOSE_MAX = Duration.ofSeconds(3);

    private final KafkaAccess kafka;
    private final Path folder;
    private final long bytesMax;
    private final long everyMs;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread;
    private long pauseMs; // of the thread, as is the next
    private String trouble = "";

    /**
     * Begins, or goes on where another one in the folder has ended.
     *
     * @param node the node's first folder
     * @param bytesMax of all that is copied there
     * @param every so often the log is looked at
     */
    public LogCopy(KafkaAccess kafka, Path node, long bytesMax, Duration every) {
        this.kafka = kafka;
        this.folder = node.resolve(FOLDER);
        this.bytesMax = bytesMax;
        this.everyMs = every.toMillis();
        this.pauseMs = everyMs;
        this.thread = Thread.ofPlatform().daemon().name("log-copy").start(this::run);
    }

    /** Takes what has come to the log by now, if it answers, for some seconds at most. */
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
                    tell(String.valueOf(e.getMessage()));
                }
                pauseMs = Math.min(2 * pauseMs, PAUSE_MAX.toMillis());
            } while (!isClosedIn(pauseMs));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // it was asked to end, and has
        }
    }

    /** Returns when it is closed. */
    private void follow() throws IOException, InterruptedException {
        Archive archive = new BoundedFolder(folder, cluster(), bytesMax);
        try (LogExport export = new LogExport(kafka, archive, STEP_BYTES_MAX, this::giveWay)) {
            do {
                var _ = export.runOnNews();
                pauseMs = everyMs;
                tell("");
            } while (!isClosedIn(everyMs));
            var _ = export.run();
        }
    }

    /** Says so when it stands still, and why, and when it goes on. */
    private void tell(String failure) {
        if (failure.equals(trouble)) {
            return;
        }
        trouble = failure;
        if (failure.isEmpty()) {
            LOG.info("{}: the log is copied again", folder);
        } else {
            LOG.warn("{}: the log is not copied for now: {}", folder, failure);
        }
    }

    /** An imported or reconciled log is another one. */
    private String cluster() throws InterruptedException {
        try (Admin admin = Admin.create(kafka.with(Map.of("client.id", "cyxcloud-log-copy")))) {
            return new LogIdentity(kafka, admin).current();
        }
    }

    /** A log that is far ahead is copied at a pace that a disk hardly notices. */
    private void giveWay(Cut made) {
        if (!made.whole()) {
            try {
                var _ = isClosedIn(BETWEEN_STEPS.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private boolean isClosedIn(long ms) throws InterruptedException {
        return closed.await(ms, TimeUnit.MILLISECONDS);
    }
}
