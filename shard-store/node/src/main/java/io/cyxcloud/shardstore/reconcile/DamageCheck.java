package io.cyxcloud.shardstore.reconcile;

import io.cyxcloud.events.chunk.ShardEvent.ShardCorrupt;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.shardstore.engine.ShardEngine;
import io.cyxcloud.shardstore.engine.api.DiskMaintenanceConfig;
import io.cyxcloud.shardstore.kafka.ShardEventSink;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardPage;
import io.cyxcloud.shardstore.protocol.ShardRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds all lost and corrupt shards of a node soon after any sign of damage, so that they are
 * repaired before another disk fails. Lost shards are also sought after every start, because
 * recovery cannot tell them from unfinished writes. A marker file makes the check survive a
 * restart, and lets others request it. Used by one thread, except for {@link #progress}.
 */
public final class DamageCheck {
    /** The name of the marker in a node's directory. */
    public static final String MARKER = "suspect";

    private static final Logger LOG = LoggerFactory.getLogger(DamageCheck.class);
    private static final long BYTES_PER_SECOND =
            DiskMaintenanceConfig.standard().scrubBytesPerSecond();
    private static final int REPORTS_IN_FLIGHT_MAX = 256;

    private final DiskId self;
    private final List<ShardEngine> engines;
    private final LocalShards shards;
    private final List<Path> markers;
    private final ShardEventSink eventSink;
    private final Runnable onChecked;
    private final AtomicBoolean isEndUnreported = new AtomicBoolean();
    private volatile boolean isInventoryChecked;
    private volatile boolean isPending;

    /** Takes the open disks of a node. A sign of damage on one of them causes a check of all. */
    public DamageCheck(
            DiskId self,
            List<ShardEngine> engines,
            LocalShards shards,
            List<Path> directories,
            ShardEventSink eventSink,
            Runnable onChecked) {
        this.self = self;
        this.engines = List.copyOf(engines);
        this.shards = shards;
        this.markers = directories.stream().map(one -> one.resolve(MARKER)).toList();
        this.eventSink = eventSink;
        this.onChecked = onChecked;
    }

    /**
     * Returns the scrub progress for the next heartbeat. One more is suspect after the damage has
     * been reported, which tells readers from when on a count includes it.
     */
    public int progress(int scrubPermille) {
        boolean isChecked = isInventoryChecked; // read first, because it is written last
        if ((isChecked && hasSign()) || isPending || isEndUnreported.getAndSet(false)) {
            return Heartbeat.SUSPECT;
        }
        return isChecked ? scrubPermille : Heartbeat.UNCHECKED;
    }

    private boolean hasSign() {
        return engines.stream().anyMatch(engine -> !engine.isLost() && engine.damage().isPresent());
    }

    /** A lost disk has reported all its shards, and must not keep the others under check. */
    private List<Path> usableMarkers() {
        return IntStream.range(0, markers.size())
                .filter(i -> !engines.get(i).isLost())
                .mapToObj(markers::get)
                .toList();
    }

    /** Takes note of new signs of damage. */
    private void poll() {
        if (hasSign()) {
            request(); // first, so that no heartbeat sees neither
            for (ShardEngine engine : engines) {
                var _ = engine.damage().take();
            }
        }
        if (usableMarkers().stream().anyMatch(Files::exists)) {
            isPending = true;
        }
    }

    /**
     * Does the work that is due. After an exception, the next call repeats it.
     *
     * @param lost reports the shards that have disappeared, and returns their number
     */
    void step(IntSupplier lost, ReconcileSleeper sleeper) throws IOException {
        poll();
        // A ShardStored that is published again after a restart would undo an earlier report.
        if ((isInventoryChecked && !isPending)
                || !engines.stream().allMatch(ShardEngine::hasReplayEnded)) {
            return;
        }
        int lostCount = lost.getAsInt();
        if (lostCount > 0) {
            request();
        }
        if (isPending) {
            long corruptCount = reportCorrupt(sleeper);
            LOG.warn(
                    "disk {}: checked all shards after a sign of damage: {} lost, {} corrupt",
                    self,
                    lostCount,
                    corruptCount);
            if (hasSign()) {
                return; // It may concern a shard that this pass had already read.
            }
            for (Path marker : usableMarkers()) {
                Files.deleteIfExists(marker);
            }
            isEndUnreported.set(true);
            isPending = false;
        }
        isInventoryChecked = true;
        onChecked.run();
    }

    private void request() {
        isPending = true;
        for (Path marker : usableMarkers()) {
            try {
                DurableFiles.replace(marker, "");
            } catch (IOException e) {
                LOG.warn("cannot create {}: {}", marker, e.toString());
            }
        }
    }

    /** Follows the index, which also lists the records that a scan of the segments would miss. */
    private long reportCorrupt(ReconcileSleeper sleeper) {
        List<CompletableFuture<?>> reports = new ArrayList<>();
        long count = 0;
        for (var all = new InventoryIterator(shards::list, ShardRange.all()); all.hasNext(); ) {
            ShardPage.Entry shard = all.next();
            sleeper.await(Duration.ofSeconds(shard.stat().sizeBytes()).dividedBy(BYTES_PER_SECOND));
            try {
                long startNanos = System.nanoTime();
                var _ = shards.verify(shard.id());
                engines.getFirst().priority().yieldAfterStep(startNanos);
            } catch (ShardException e) {
                if (e.failure() == ShardFailure.CORRUPT) {
                    count++;
                    String detail = String.valueOf(e.getMessage());
                    long nowMs = System.currentTimeMillis();
                    reports.add(
                            eventSink.publish(
                                    new ShardCorrupt(shard.id(), self, "scrub", detail, nowMs)));
                } else if (e.failure() != ShardFailure.NOT_FOUND) {
                    throw e;
                }
            }
            if (reports.size() == REPORTS_IN_FLIGHT_MAX || !all.hasNext()) {
                reports.forEach(CompletableFuture::join);
                reports.clear();
            }
        }
        return count;
    }
}
