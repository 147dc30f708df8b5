package io.cyxcloud.repair;

import io.cyxcloud.events.codec.UnreadableRecordException;
import io.cyxcloud.events.log.EventFeed;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.node.Heartbeat;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.repair.core.pace.ForegroundPace;
import io.cyxcloud.repair.core.pace.Pace;
import io.cyxcloud.repair.core.pace.PaceLimits;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Consumes heartbeats on its own thread and publishes the resulting background throttle. Thread-safe.
 * 
 * <p>It starts a few minutes back in the topic, so that a process that joins running repairs knows the earlier read latency. If the log is unreachable, the last throttle stays in effect; no repairs can be scheduled then anyway.
 */
final class PaceFeed implements Supplier<Pace>, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PaceFeed.class);

    /**
 * With 1,000 nodes this is about 200,000 records, which take a second to process.
 */
    private static final Duration BEGIN = Duration.ofMinutes(3);

    /**
 * Interval between throttle updates.
 */
    private static final long LOOK_MS = 500;

    private static final Duration PAUSE = Duration.ofSeconds(5);
    private static final Duration CLOSE_MAX = Duration.ofSeconds(5);

    private final KafkaAccess kafka;
    private final ForegroundPace foreground;
    private final Thread thread;
    private volatile Pace pace = Pace.FULL;
    private volatile boolean closed;
    private @Nullable EventFeed feed;
    private double toldShare = 1;
    private long lookMs;

    PaceFeed(KafkaAccess kafka, PaceLimits limits) {
        this.kafka = kafka;
        this.foreground = new ForegroundPace(limits);
        this.thread = Thread.ofPlatform().daemon().name("repair-pace").start(this::run);
    }

    @Override
    public Pace get() {
        return pace;
    }

    private void run() {
        long sinceMs = System.currentTimeMillis() - BEGIN.toMillis();
        try {
            while (!closed) {
                try {
                    EventFeed opened = open(sinceMs);
                    if (opened != null) {
                        opened.run(this::hear);
                    }
                } catch (RuntimeException e) {
                    LOG.warn("cannot read heartbeats; keeping the current repair throttle: {}", e.toString());
                    sinceMs = System.currentTimeMillis();
                    Thread.sleep(PAUSE);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized @Nullable EventFeed open(long sinceMs) {
        feed = closed ? null : new EventFeed(kafka, Map.of(Topics.HEARTBEATS, sinceMs));
        return feed;
    }

    private void hear(EventFeed.Entry entry) {
        try {
            if (entry.value() instanceof Heartbeat beat) {
                foreground.heard(beat, entry.timestampMs());
            }
        } catch (UnreadableRecordException e) {
            LOG.debug("skipping unreadable heartbeat", e);
        }
        if (entry.timestampMs() >= lookMs || entry.timestampMs() < lookMs - BEGIN.toMillis()) {
            lookMs = entry.timestampMs() + LOOK_MS;
            pace = foreground.pace();
            tell(pace.ofCluster());
        }
    }

    /**
 * Logs the throttle fraction when it has halved, doubled or returned to 1.
 */
    private void tell(double share) {
        if (share <= toldShare / 2 || share >= toldShare * 2 || (share == 1 && toldShare < 1)) {
            toldShare = share;
            LOG.info(
                    "repair and rebalancing use {} % of their budget: gateway read latency at the nodes is {} us, baseline {} us",
                    Math.round(100 * share),
                    Math.round(foreground.nowUs()),
                    Math.round(foreground.quietUs()));
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            if (feed != null) {
                feed.close();
            }
        }
        try {
            if (!thread.join(CLOSE_MAX)) {
                thread.interrupt();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
