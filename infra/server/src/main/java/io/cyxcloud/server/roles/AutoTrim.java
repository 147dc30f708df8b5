package io.cyxcloud.server.roles;

import io.cyxcloud.admin.status.DiskSpaceReader;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.thread.BackgroundThread;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.client.HistoryTrim;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@code history.autoTrimPercent}. While the disks are nearly full, it appends the same
 * command as {@code cyxcloud trim-history}. Every placement instance runs it, because duplicate
 * trims are harmless. Runs on its own thread.
 */
final class AutoTrim implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AutoTrim.class);
    private static final Duration PERIOD = Duration.ofSeconds(10);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final KafkaAccess kafka;
    private final Metadata metadata;
    private final int percent;
    private final Duration keep;
    private final BackgroundThread thread = new BackgroundThread("auto-trim");

    AutoTrim(KafkaAccess kafka, Metadata metadata, int percent, Duration keep) {
        this.kafka = kafka;
        this.metadata = metadata;
        this.percent = percent;
        this.keep = keep;
        thread.start(this::run);
    }

    private void run() throws InterruptedException {
        do {
            try (DiskSpaceReader space = new DiskSpaceReader(kafka)) {
                follow(space);
            } catch (RuntimeException e) {
                LOG.warn("automatic history trim failed, retrying: {}", e.toString());
            }
        } while (thread.pause(PERIOD));
    }

    private void follow(DiskSpaceReader space) throws InterruptedException {
        boolean trimming = false;
        do {
            boolean before = trimming;
            trimming = space.read().isUnderPressure(percent);
            if (trimming && !before) {
                LOG.warn("disks are {}% full: trimming history to {} s", percent, keep.toSeconds());
            }
            if (trimming) {
                HistoryTrim.append(metadata, keep, "history.autoTrimPercent=" + percent);
            }
        } while (thread.pause(PERIOD));
    }

    @Override
    public void close() {
        thread.stop(STOP_TIMEOUT);
    }
}
