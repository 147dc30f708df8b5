package io.cyxcloud.shardstore.reconcile;

import io.cyxcloud.events.chunk.ShardEvent.ShardCorrupt;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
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
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds all lost and corrupt shards of a node soon after any sign of damage, so that they are
 * repaired before another disk fails. Lost shards are also sought after every start, because
 * recovery cannot tell them from unfinished writes. A marker file requests a pass over all shards.
 * The pass renames it and keeps its position there, so a restart resumes the pass, and a new marker
 * causes another. Used by one thread, except for {@link #progress}.
 */
public final class DamageCheck {
    /** The name of the marker in a node's directory. */
    public static final String MARKER = "suspect";

    private static final String CURSOR = "verified";
    private static final Logger LOG = LoggerFactory.getLogger(DamageCheck.class);
    private static final long BYTES_PER_SECOND =
            DiskMaintenanceConfig.standard().scrubBytesPerSecond();
    private static final int REPORTS_IN_FLIGHT_MAX = 256;

    // Each is about a minute's work on a hard disk.
    private static final int SHARDS_PER_SAVE = 5_000;
    private static final long BYTES_PER_SAVE = 60 * BYTES_PER_SECOND;

    private final DiskId self;
    private final List<ShardEngine> engines;
    private final LocalShards shards;
    private final List<Path> directories;
    private final ShardEventSink eventSink;
    private final Runnable onChecked;
    private final AtomicBoolean isEndUnreported = new AtomicBoolean();
    private volatile boolean isInventoryChecked;
    private volatile boolean isPending;

    /** Stands for the marker, which a full disk may lack. */
    private boolean isRequested;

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
        this.directories = List.copyOf(directories);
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

    boolean isInventoryChecked() {
        return isInventoryChecked;
    }

    private boolean exists(String name) {
        return files(name).stream().anyMatch(Files::exists);
    }

    private boolean hasSign() {
        return engines.stream().anyMatch(engine -> !engine.isLost() && engine.damage().isPresent());
    }

    /** A lost disk has reported all its shards, and must not keep the others under check. */
    private List<Path> files(String name) {
        return IntStream.range(0, directories.size())
                .filter(i -> !engines.get(i).isLost())
                .mapToObj(i -> directories.get(i).resolve(name))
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
        if (exists(MARKER) || exists(CURSOR)) {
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
            long corruptCount = reportCorrupt(beginPass(), sleeper);
            LOG.warn(
                    "disk {}: checked all shards after a sign of damage: {} lost, {} corrupt",
                    self,
                    lostCount,
                    corruptCount);
            poll();
            for (Path cursor : files(CURSOR)) {
                Files.deleteIfExists(cursor);
            }
            if (isRequested || exists(MARKER)) {
                return; // The sign may concern a shard that this pass had already read.
            }
            isEndUnreported.set(true);
            isPending = false;
        }
        isInventoryChecked = true;
        onChecked.run();
    }

    private void request() {
        isPending = true;
        isRequested = true;
        write(MARKER, "");
    }

    private void write(String name, String text) {
        for (Path file : files(name)) {
            try {
                DurableFiles.replace(file, text);
            } catch (IOException e) {
                LOG.warn("cannot write {}: {}", file, e.toString());
            }
        }
    }

    /** Returns the shards to verify. A pass resumes only if every disk took part in it. */
    private ShardRange beginPass() {
        List<Optional<ShardId>> cursors =
                files(CURSOR).stream().map(DamageCheck::readCursor).distinct().toList();
        if (cursors.size() == 1 && cursors.getFirst().isPresent()) {
            return new ShardRange(cursors.getFirst(), Optional.empty());
        }
        isRequested = false;
        for (Path marker : files(MARKER)) {
            try {
                DurableFiles.move(marker, marker.resolveSibling(CURSOR));
            } catch (IOException _) {
                var _ = marker.toFile().delete(); // A full disk may refuse the new name.
            }
        }
        return ShardRange.all();
    }

    private static String cursorAfter(ShardId shard) {
        return shard.chunk().stream().value()
                + " "
                + shard.chunk().index()
                + " "
                + shard.index()
                + " "
                + shard.checksum();
    }

    /** Returns empty if the file is missing, empty or damaged. */
    private static Optional<ShardId> readCursor(Path file) {
        try {
            String text = Files.readString(file);
            String[] fields = text.split(" ", -1);
            var chunk =
                    new ChunkId(
                            new StreamId(UUID.fromString(fields[0])), Integer.parseInt(fields[1]));
            return Optional.of(new ShardId(chunk, Integer.parseInt(fields[2])))
                    .filter(shard -> cursorAfter(shard).equals(text));
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException _) {
            return Optional.empty();
        }
    }

    /** Follows the index, which also lists the records that a scan of the segments would miss. */
    private long reportCorrupt(ShardRange range, ReconcileSleeper sleeper) {
        List<CompletableFuture<?>> reports = new ArrayList<>();
        long count = 0;
        long unsavedBytes = 0;
        Optional<ShardId> reached = Optional.empty();
        for (var all = new InventoryIterator(shards::list, range); all.hasNext(); ) {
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
            if (!isRequested && hasSign()) {
                request();
            }
            unsavedBytes += Math.max(shard.stat().sizeBytes(), BYTES_PER_SAVE / SHARDS_PER_SAVE);
            boolean saves = unsavedBytes >= BYTES_PER_SAVE;
            if (saves || reports.size() == REPORTS_IN_FLIGHT_MAX || !all.hasNext()) {
                reports.forEach(CompletableFuture::join);
                reports.clear();
            }
            if (saves) {
                // One step behind, because a power cut can lose the latest reports.
                reached.ifPresent(last -> write(CURSOR, cursorAfter(last)));
                reached = Optional.of(shard.id());
                unsavedBytes = 0;
            }
        }
        return count;
    }
}
