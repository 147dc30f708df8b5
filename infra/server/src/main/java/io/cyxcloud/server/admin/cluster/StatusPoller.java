package io.cyxcloud.server.admin.cluster;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.node.Heartbeat;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.metrics.ClusterMeters;
import io.cyxcloud.server.status.ClusterStatusReader;
import io.cyxcloud.server.status.core.ClusterStatus;
import io.cyxcloud.server.status.core.HealthVerdict;
import io.cyxcloud.server.status.core.NodeStatus;
import io.cyxcloud.server.status.core.RedundancySummary;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the cluster status on its own thread, and keeps the latest status and one hour of samples.
 * It polls every two seconds while the status is being read, every ten while the metrics are being
 * scraped, and otherwise once a minute, for the plots. If a poll fails, the failure is the status
 * until the next poll. Thread-safe.
 */
public final class StatusPoller implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StatusPoller.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);
    private static final Duration SCRAPED_POLL_INTERVAL = Duration.ofSeconds(10);
    private static final Duration UNWATCHED_POLL_INTERVAL = Duration.ofMinutes(1);
    private static final Duration SCRAPED_FOR = Duration.ofMinutes(5);
    private static final Duration COUNT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration NEXT_POLL_TIMEOUT = Duration.ofSeconds(45);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

    private final CyxConfig config;
    private final KafkaAccess kafka;
    private final ClusterMeters meters;
    private final SampleHistory history = new SampleHistory();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread;
    private final Semaphore demand = new Semaphore(0);
    private volatile long scrapedNs = System.nanoTime() - SCRAPED_FOR.toNanos();
    private volatile Snapshot snapshot =
            new Snapshot(
                    System.nanoTime(),
                    null,
                    HealthVerdict.unreachable("the console is waiting for its first status poll"));

    /** The result of a poll. It has no status if the poll failed. */
    record Snapshot(long startedNs, @Nullable ClusterStatus status, HealthVerdict verdict) {}

    /**
     * Starts polling.
     *
     * @param meters updated after each poll
     */
    public StatusPoller(CyxConfig config, KafkaAccess kafka, ClusterMeters meters) {
        this.kafka = kafka;
        this.config = config;
        this.meters = meters;
        meters.onScrape(this::onScrape);
        this.thread = Thread.ofPlatform().daemon().name("console-pulse").start(this::run);
    }

    /**
     * Returns the result of a poll that starts after this call, or "unavailable" if none ends in
     * time.
     */
    synchronized Snapshot awaitNext() throws InterruptedException {
        long sinceNs = System.nanoTime();
        demand.release();
        while (snapshot.startedNs() - sinceNs < 0) {
            long leftNs = sinceNs + NEXT_POLL_TIMEOUT.toNanos() - System.nanoTime();
            if (leftNs <= 0) {
                return new Snapshot(
                        sinceNs,
                        null,
                        HealthVerdict.unreachable(
                                "the console cannot read the cluster status; check the brokers"));
            }
            TimeUnit.NANOSECONDS.timedWait(this, leftNs);
            demand.release();
        }
        return snapshot;
    }

    private synchronized void publish(Snapshot next) {
        snapshot = next;
        notifyAll();
    }

    /** Returns the latest status. */
    Snapshot latest() {
        demand.release();
        return snapshot;
    }

    /** Returns the last hour of samples as one array per plot, all of equal length. */
    public ObjectNode series() {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        ArrayNode at = json.putArray("atMs");
        ArrayNode commands = json.putArray("objectCommands");
        ArrayNode shards = json.putArray("shardEvents");
        ArrayNode reads = json.putArray("readP99Us");
        ArrayNode writes = json.putArray("writeP99Us");
        ArrayNode repairs = json.putArray("repairsInFlight");
        ArrayNode rebuilt = json.putArray("rebuiltInMinute");
        ArrayNode incomplete = json.putArray("incomplete");
        for (Sample sample : history.samples()) {
            at.add(sample.atMs());
            commands.add(sample.objectCommands());
            shards.add(sample.shardEvents());
            reads.add(sample.readP99Us());
            writes.add(sample.writeP99Us());
            repairs.add(sample.repairsInFlight());
            rebuilt.add(sample.rebuiltInMinute());
            incomplete.add(sample.incompleteCount());
        }
        return json;
    }

    @Override
    public void close() {
        closed.countDown();
        demand.release();
        try {
            thread.join(STOP_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        while (closed.getCount() > 0) {
            try (ClusterStatusReader watch =
                    ClusterStatusReader.open(config, kafka, COUNT_TIMEOUT)) {
                do {
                    poll(watch);
                } while (!awaitCloseOrNextPoll());
            } catch (RuntimeException e) {
                LOG.warn("cannot poll the cluster status: {}", e.toString());
                publish(
                        new Snapshot(
                                System.nanoTime(),
                                null,
                                HealthVerdict.unreachable(String.valueOf(e.getMessage()))));
                meters.clear();
                if (awaitCloseOrNextPoll()) {
                    return;
                }
            } catch (InterruptedException e) {
                return; // Only process shutdown interrupts this thread.
            }
        }
    }

    private boolean awaitCloseOrNextPoll() {
        try {
            if (closed.await(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                return true;
            }
            boolean isScraped = System.nanoTime() - scrapedNs < SCRAPED_FOR.toNanos();
            Duration interval = isScraped ? SCRAPED_POLL_INTERVAL : UNWATCHED_POLL_INTERVAL;
            var _ =
                    demand.tryAcquire(
                            interval.minus(POLL_INTERVAL).toMillis(), TimeUnit.MILLISECONDS);
            demand.drainPermits();
            return closed.getCount() == 0;
        } catch (InterruptedException e) {
            return true;
        }
    }

    private void onScrape() {
        long nowNs = System.nanoTime();
        if (nowNs - scrapedNs >= SCRAPED_FOR.toNanos()) {
            demand.release();
        }
        scrapedNs = nowNs;
    }

    private void poll(ClusterStatusReader watch) {
        long startedNs = System.nanoTime();
        ClusterStatus current = watch.read();
        publish(new Snapshot(startedNs, current, current.verdict()));
        meters.update(current);
        history.add(
                new Sample(
                        current.atMs(),
                        current.rates().objectCommands(),
                        current.rates().shardEvents(),
                        slowest(current, Heartbeat::readP99Us),
                        slowest(current, Heartbeat::writeP99Us),
                        current.repairs().size(),
                        current.rebuiltInMinute(),
                        incomplete(current.redundancy())));
    }

    private static long slowest(ClusterStatus status, ToLongFunction<Heartbeat> latency) {
        long slowest = 0;
        for (NodeStatus node : status.nodes()) {
            if (node.heartbeat() != null) {
                slowest = Math.max(slowest, latency.applyAsLong(node.heartbeat()));
            }
        }
        return slowest;
    }

    private static long incomplete(@Nullable RedundancySummary redundancy) {
        return redundancy == null ? 0 : redundancy.degradedCount() + redundancy.lostCount();
    }
}
