package io.cyxcloud.repair;

import io.cyxcloud.events.codec.UnreadableRecordException;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.disk.RoleReport;
import io.cyxcloud.events.log.EventFeed;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.thread.BackgroundThread;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.repair.core.pace.BackgroundThrottle;
import io.cyxcloud.repair.core.pace.LatencyThrottler;
import io.cyxcloud.repair.core.pace.ThrottleLimits;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Consumes heartbeats and role reports on its own thread and publishes the resulting background
 * throttle. Thread-safe.
 *
 * <p>It starts a few minutes back in the topic, so that a process that joins running repairs knows
 * the earlier latency. If the log is unreachable, the last throttle stays in effect; no repairs can
 * be scheduled then anyway.
 */
public final class ThrottleFeed implements Supplier<BackgroundThrottle>, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ThrottleFeed.class);

    /** With 1,000 disks this is about 200,000 records, which take a second to process. */
    private static final Duration WARM_UP = Duration.ofMinutes(3);

    /** Interval between throttle updates. */
    private static final long UPDATE_INTERVAL_MS = 500;

    private static final Duration BACKOFF = Duration.ofSeconds(5);
    private static final Duration CLOSE_MAX = Duration.ofSeconds(5);

    private final KafkaAccess kafka;
    private final LatencyThrottler foreground;
    private final BackgroundThread thread = new BackgroundThread("repair-pace");
    private volatile BackgroundThrottle throttle = BackgroundThrottle.FULL;
    private double loggedFraction = 1;
    private long nextUpdateMs;

    public ThrottleFeed(KafkaAccess kafka, ThrottleLimits limits) {
        this.kafka = kafka;
        this.foreground = new LatencyThrottler(limits);
        thread.start(this::run);
    }

    @Override
    public BackgroundThrottle get() {
        return throttle;
    }

    private void run() throws InterruptedException {
        long sinceMs = System.currentTimeMillis() - WARM_UP.toMillis();
        do {
            try {
                EventFeed feed =
                        new EventFeed(
                                kafka,
                                Map.of(Topics.HEARTBEATS, sinceMs, Topics.ROLE_REPORTS, sinceMs));
                thread.wakeWith(feed::close);
                feed.run(this::onEntry);
            } catch (RuntimeException e) {
                LOG.warn(
                        "cannot read heartbeats; keeping the current repair throttle: {}",
                        e.toString());
                sinceMs = System.currentTimeMillis();
            }
        } while (thread.pause(BACKOFF));
    }

    private void onEntry(EventFeed.Entry entry) {
        try {
            if (entry.value() instanceof Heartbeat heartbeat) {
                foreground.onHeartbeat(heartbeat, entry.timestampMs());
            } else if (entry.value() instanceof RoleReport report) {
                foreground.onReport(report, entry.timestampMs());
            }
        } catch (UnreadableRecordException e) {
            LOG.debug("skipping unreadable heartbeat", e);
        }
        if (entry.timestampMs() >= nextUpdateMs
                || entry.timestampMs() < nextUpdateMs - WARM_UP.toMillis()) {
            nextUpdateMs = entry.timestampMs() + UPDATE_INTERVAL_MS;
            throttle = foreground.throttle();
            logIfChanged(throttle.ofCluster());
        }
    }

    /** Logs the throttle fraction when it has halved, doubled or returned to 1. */
    private void logIfChanged(double fraction) {
        if (fraction <= loggedFraction / 2
                || fraction >= loggedFraction * 2
                || (fraction == 1 && loggedFraction < 1)) {
            loggedFraction = fraction;
            LOG.info(
                    "background work uses {} % of its budget: {}",
                    Math.round(100 * fraction), foreground.describe());
        }
    }

    @Override
    public void close() {
        if (!thread.stop(CLOSE_MAX)) {
            thread.interrupt(Duration.ZERO);
        }
    }
}
