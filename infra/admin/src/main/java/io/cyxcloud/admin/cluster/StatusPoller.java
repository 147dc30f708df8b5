package io.cyxcloud.admin.cluster;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.admin.status.ClusterMeters;
import io.cyxcloud.admin.status.ClusterStatusReader;
import io.cyxcloud.admin.status.TrafficHistory;
import io.cyxcloud.admin.status.core.ClusterStatus;
import io.cyxcloud.admin.status.core.DiskStatus;
import io.cyxcloud.admin.status.core.RedundancySummary;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.thread.BackgroundThread;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the cluster status on its own thread, and keeps the latest status and one hour of samples.
 * It polls every two seconds while the status is being read, every ten while the metrics are being
 * scraped, and otherwise once a minute, for the plots. Thread-safe.
 */
public final class StatusPoller implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StatusPoller.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);
    private static final Duration SCRAPED_POLL_INTERVAL = Duration.ofSeconds(10);
    private static final Duration UNWATCHED_POLL_INTERVAL = Duration.ofMinutes(1);
    private static final Duration SCRAPED_FOR = Duration.ofMinutes(5);
    private static final long STATUS_AGE_MS_MAX = 3_000;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

    private final ClusterStatusReader reader;
    private final ClusterMeters meters;
    private final SampleHistory history = new SampleHistory();
    private final BackgroundThread thread = new BackgroundThread("console-pulse");
    private final Semaphore demand = new Semaphore(0);
    private volatile long scrapedNs = System.nanoTime() - SCRAPED_FOR.toNanos();
    private volatile @Nullable ClusterStatus polled;

    /**
     * Starts polling.
     *
     * @param meters updated after each poll
     */
    public StatusPoller(ClusterStatusReader reader, ClusterMeters meters) {
        this.reader = reader;
        this.meters = meters;
        meters.onScrape(this::onScrape);
        thread.start(this::run);
    }

    /** Returns the status within 3 s. Unless {@code fresh}, it may be that of a recent poll. */
    ClusterStatus read(boolean fresh) throws InterruptedException {
        demand.release();
        ClusterStatus last = polled;
        return !fresh
                        && last != null
                        && Math.abs(System.currentTimeMillis() - last.atMs()) < STATUS_AGE_MS_MAX
                ? last
                : reader.read(ClusterStatusReader.RESPONSE_TIME);
    }

    /** Returns the S3 traffic, which is as recent as the status. */
    TrafficHistory traffic() throws InterruptedException {
        var _ = read(false);
        return reader.traffic();
    }

    /** Returns the last hour of samples as one array per plot, all of equal length. */
    public ObjectNode series() {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        ArrayNode at = json.putArray("atMs");
        ArrayNode reads = json.putArray("readP99Us");
        ArrayNode writes = json.putArray("writeP99Us");
        ArrayNode repairs = json.putArray("repairsInFlight");
        ArrayNode incomplete = json.putArray("incomplete");
        for (Sample sample : history.samples()) {
            at.add(sample.atMs());
            reads.add(sample.readP99Us());
            writes.add(sample.writeP99Us());
            repairs.add(sample.repairsInFlight());
            incomplete.add(sample.incompleteCount());
        }
        return json;
    }

    @Override
    public void close() {
        thread.interrupt(STOP_TIMEOUT);
    }

    private void run() throws InterruptedException {
        while (!thread.isStopping()) {
            try {
                poll();
            } catch (RuntimeException e) {
                LOG.warn("cannot poll the cluster status: {}", e.toString());
                meters.clear();
            }
            awaitNextPoll();
        }
    }

    private void awaitNextPoll() throws InterruptedException {
        Thread.sleep(POLL_INTERVAL);
        boolean isScraped = System.nanoTime() - scrapedNs < SCRAPED_FOR.toNanos();
        Duration interval = isScraped ? SCRAPED_POLL_INTERVAL : UNWATCHED_POLL_INTERVAL;
        var _ = demand.tryAcquire(interval.minus(POLL_INTERVAL).toMillis(), TimeUnit.MILLISECONDS);
        demand.drainPermits();
    }

    private void onScrape() {
        long nowNs = System.nanoTime();
        if (nowNs - scrapedNs >= SCRAPED_FOR.toNanos()) {
            demand.release();
        }
        scrapedNs = nowNs;
    }

    private void poll() throws InterruptedException {
        ClusterStatus current = reader.read(ClusterStatusReader.PATIENCE);
        polled = current;
        if (current.isStale()) {
            meters.clear();
            return;
        }
        meters.update(current);
        history.add(
                new Sample(
                        current.atMs(),
                        slowest(current, Heartbeat::readP99Us),
                        slowest(current, Heartbeat::writeP99Us),
                        current.repairs().size(),
                        incomplete(current.redundancy())));
    }

    private static long slowest(ClusterStatus status, ToLongFunction<Heartbeat> latency) {
        long slowest = 0;
        for (DiskStatus disk : status.disks()) {
            if (disk.heartbeat() != null) {
                slowest = Math.max(slowest, latency.applyAsLong(disk.heartbeat()));
            }
        }
        return slowest;
    }

    private static long incomplete(@Nullable RedundancySummary redundancy) {
        return redundancy == null ? 0 : redundancy.degradedCount() + redundancy.lostCount();
    }
}
