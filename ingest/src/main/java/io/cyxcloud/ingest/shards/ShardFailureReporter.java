package io.cyxcloud.ingest.shards;

import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardCorrupt;
import io.cyxcloud.events.chunk.ShardEvent.ShardMissing;
import io.cyxcloud.events.memory.BoundedMaps;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.ShardId;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;

/**
 * Reports shards that a read found missing or corrupt to the event log. Each event is appended on
 * its own thread, so the read never blocks. If too many appends are pending, as when the log is
 * unavailable, further reports are dropped; the next read detects the problem again. Each shard is
 * reported at most once per ten seconds. Thread-safe.
 */
public final class ShardFailureReporter {
    private static final Logger LOG = LoggerFactory.getLogger(ShardFailureReporter.class);
    private static final int RECENT_REPORTS_MAX = 4096;
    private static final long REPEAT_AFTER_MS = 10_000;
    private static final int WAITING_MAX = 64;

    private record ShardCopy(ShardId shard, NodeId node) {}

    private final DataPathLog log;
    private final String reporter;
    private final Semaphore waiting = new Semaphore(WAITING_MAX);
    private final Map<ShardCopy, Long> reportedMs = BoundedMaps.fifo(RECENT_REPORTS_MAX);

    public ShardFailureReporter(DataPathLog log, String reporter) {
        this.log = log;
        this.reporter = reporter;
    }

    public void missing(ShardId shard, NodeId node) {
        long nowMs = System.currentTimeMillis();
        report(new ShardMissing(shard, node, reporter, nowMs), nowMs);
    }

    public void corrupt(ShardId shard, NodeId node, String detail) {
        long nowMs = System.currentTimeMillis();
        report(new ShardCorrupt(shard, node, reporter, detail, nowMs), nowMs);
    }

    private void report(ShardEvent event, long nowMs) {
        ShardCopy copy = new ShardCopy(event.shard(), event.node());
        synchronized (reportedMs) {
            Long last = reportedMs.get(copy);
            if (last != null && nowMs - last < REPEAT_AFTER_MS) {
                return;
            }
            if (!waiting.tryAcquire()) {
                return;
            }
            reportedMs.remove(copy); // reinsert as the newest entry
            reportedMs.put(copy, nowMs);
        }
        LOG.warn("{}", event);
        var _ =
                Thread.ofVirtual()
                        .name("report-" + event.shard())
                        .start(() -> {
                            try {
                                log.append(event).join();
                            } catch (CompletionException e) {
                                LOG.warn("failed to report {}", event, e);
                            } finally {
                                waiting.release();
                            }
                        });
    }
}
