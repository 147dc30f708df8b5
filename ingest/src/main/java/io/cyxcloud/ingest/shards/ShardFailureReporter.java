package io.cyxcloud.ingest.shards;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardCorrupt;
import io.cyxcloud.events.chunk.ShardEvent.ShardMissing;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Reports shards that a read found missing or corrupt to the event log. Each event is appended on
 * its own thread, so the read never blocks. If too many appends are pending, as when the log is
 * unavailable, further reports are dropped; the next read detects the problem again. Each shard is
 * reported at most once per ten seconds. Thread-safe.
 */
public final class ShardFailureReporter {
    private static final Logger LOG = LoggerFactory.getLogger(ShardFailureReporter.class);
    private static final int RECENT_REPORTS_MAX = 4096;
    private static final Duration REPEAT_AFTER = Duration.ofSeconds(10);
    private static final int WAITING_MAX = 64;

    private record ShardCopy(ShardId shard, DiskId disk) {}

    private final DataPathLog log;
    private final String reporter;
    private final Semaphore waiting = new Semaphore(WAITING_MAX);
    private final Cache<ShardCopy, Boolean> reported =
            Caffeine.newBuilder()
                    .maximumSize(RECENT_REPORTS_MAX)
                    .expireAfterWrite(REPEAT_AFTER)
                    .executor(Runnable::run)
                    .build();

    public ShardFailureReporter(DataPathLog log, String reporter) {
        this.log = log;
        this.reporter = reporter;
    }

    public void missing(ShardId shard, DiskId disk) {
        if (log.discards()) {
            return; // The reader had the shard from its disk's listing, so it was just deleted.
        }
        long nowMs = System.currentTimeMillis();
        report(new ShardMissing(shard, disk, reporter, nowMs), Level.WARN);
    }

    /** Reports a shard that a write has left out, as every write may while a disk is down. */
    public void unwritten(ShardId shard, DiskId disk) {
        long nowMs = System.currentTimeMillis();
        report(new ShardMissing(shard, disk, reporter, nowMs), Level.DEBUG);
    }

    public void corrupt(ShardId shard, DiskId disk, String detail) {
        long nowMs = System.currentTimeMillis();
        report(new ShardCorrupt(shard, disk, reporter, detail, nowMs), Level.WARN);
    }

    private void report(ShardEvent event, Level level) {
        ShardCopy copy = new ShardCopy(event.shard(), event.disk());
        if (reported.asMap().putIfAbsent(copy, true) != null) {
            return;
        }
        if (!waiting.tryAcquire()) {
            reported.invalidate(copy);
            return;
        }
        LOG.atLevel(level).log("{}", event);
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
