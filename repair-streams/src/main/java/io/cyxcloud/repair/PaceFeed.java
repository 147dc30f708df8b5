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
 * Follows heartbeats, and has the pace that follows from them for any thread. One thread reads;
 * what it begins with are the last minutes, so that a process that starts while others work knows
 * what reads took before. Without a log the last pace holds; nothing can be ordered then anyway.
 */
final class PaceFeed implements Supplier<Pace>, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PaceFeed.class);

    /** Of a thousand nodes these are 200,000 records: a second's work. */
    private static final Duration BEGIN = Duration.ofMinutes(3);

    /** From one pace to the next. */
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
                    LOG.warn("the pace of repair stays as it is: {}", e.toString());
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
            LOG.debug("a heartbeat is not readable", e);
        }
        if (entry.timestampMs() >= lookMs || entry.timestampMs() < lookMs - BEGIN.toMillis()) {
            lookMs = entry.timestampMs() + LOOK_MS;
            pace = foreground.pace();
            tell(pace.ofCluster());
        }
    }

    /** When it has halved or doubled, or is full again. */
    private void tell(double share) {
        if (share <= toldShare / 2 || share >= toldShare * 2 || (share == 1 && toldShare < 1)) {
            toldShare = share;
            LOG.info(
                    "repair and balancing use {} % of their budget: reads of gateways take {} us at"
                            + " a node, {} in quiet times",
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
