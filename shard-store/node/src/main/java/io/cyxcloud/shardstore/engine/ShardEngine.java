package io.cyxcloud.shardstore.engine;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.api.DurableChange;
import io.cyxcloud.shardstore.engine.api.EngineConfig;
import io.cyxcloud.shardstore.engine.api.EngineHealth;
import io.cyxcloud.shardstore.engine.api.EngineListener;
import io.cyxcloud.shardstore.engine.api.EngineReport;
import io.cyxcloud.shardstore.engine.api.LatencyWindow;
import io.cyxcloud.shardstore.engine.api.RequestPriority;
import io.cyxcloud.shardstore.engine.api.SpacePressure;
import io.cyxcloud.shardstore.engine.index.CloseGuard;
import io.cyxcloud.shardstore.engine.index.DamageSigns;
import io.cyxcloud.shardstore.engine.index.IndexSource;
import io.cyxcloud.shardstore.engine.index.LogReplay;
import io.cyxcloud.shardstore.engine.index.Recovery;
import io.cyxcloud.shardstore.engine.index.RocksIndex;
import io.cyxcloud.shardstore.engine.index.SegmentUsage;
import io.cyxcloud.shardstore.engine.index.ShardIndex;
import io.cyxcloud.shardstore.engine.log.DirectoryLock;
import io.cyxcloud.shardstore.engine.log.DiskSegmentFiles;
import io.cyxcloud.shardstore.engine.log.IndexEntry;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import io.cyxcloud.shardstore.engine.log.PendingRecord;
import io.cyxcloud.shardstore.engine.log.RecordCodec;
import io.cyxcloud.shardstore.engine.log.RecordHeader;
import io.cyxcloud.shardstore.engine.log.RecordKind;
import io.cyxcloud.shardstore.engine.log.SegmentFiles;
import io.cyxcloud.shardstore.engine.log.StorageDirectoryException;
import io.cyxcloud.shardstore.engine.maintenance.Compactor;
import io.cyxcloud.shardstore.engine.maintenance.DiskMaintenance;
import io.cyxcloud.shardstore.engine.maintenance.DiskProbe;
import io.cyxcloud.shardstore.engine.maintenance.Scrubber;
import io.cyxcloud.shardstore.engine.read.ShardReader;
import io.cyxcloud.shardstore.engine.write.CoalescingBuffers;
import io.cyxcloud.shardstore.engine.write.CommitLog;
import io.cyxcloud.shardstore.engine.write.Committer;
import io.cyxcloud.shardstore.engine.write.RejectedPut;
import io.cyxcloud.shardstore.engine.write.StreamedPut;
import io.cyxcloud.shardstore.engine.write.WriteGate;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardLimits;
import io.cyxcloud.shardstore.protocol.ShardReceiver;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores shards durably in one directory, as an append-only log of records in segment files ({@link
 * RecordCodec}) and an index that can be rebuilt from the log.
 *
 * <pre>
 *   put -> queue -> committer: write, sync, index, ack
 *   upload -> coalesce -> queue -> committer: reserve, write pieces, sync, header, sync, index, ack
 *   read -> index -> positional read of header and blocks -> verify -> slice
 *   maintenance: sealed segments -> compaction, scrubbing
 * </pre>
 *
 * <p>Invariant: after a put is acknowledged, every later read, even after a crash, returns exactly
 * those bytes or fails with CORRUPT. Shards are immutable, so a put of the same id with a different
 * hash is rejected. A repeated put of the same bytes succeeds once the stored copy is verified, and
 * replaces that copy if it is corrupt. The sender's hash is checked only by {@link #verify} and the
 * scrubber.
 *
 * <p>Thread-safe. {@link #put}, {@link #upload} and {@link #delete} do not block. {@link #read}
 * does disk I/O on the calling thread, which must not be interrupted, because that would fail
 * concurrent reads of the same segment.
 */
public final class ShardEngine implements AutoCloseable {
    private final EngineConfig config;
    private final InstantSource clock;
    private final AutoCloseable lock;
    private final SegmentFiles files;
    private final ShardIndex index;
    private final SegmentUsage usage;
    private final CommitLog log;
    private final Committer committer;
    private final StreamedPut.Context uploads;
    private final WriteGate gate;
    private final RequestPriority priority;
    private final ShardReader reader;
    private final Scrubber scrubber;
    private final DiskMaintenance maintenance;
    private final LogPoint openedAt;
    private final DamageSigns damage = new DamageSigns();
    private final CloseGuard closeGuard = new CloseGuard(damage);
    private final LatencyWindow writeLatencies = new LatencyWindow();
    private final EngineListener listener;
    private volatile boolean hasReplayEnded;
    private volatile @Nullable String lostReason;

    /**
     * Calls {@link #open(Path, EngineConfig, EngineListener, InstantSource)} without a listener.
     */
    public static ShardEngine open(Path directory, EngineConfig config) {
        return open(directory, config, EngineListener.none(), InstantSource.system());
    }

    /**
     * Opens the directory, creating it if needed, and replays the part of the log that is not yet
     * indexed.
     *
     * @throws StorageDirectoryException if the directory is in use or unreadable
     */
    public static ShardEngine open(
            Path directory, EngineConfig config, EngineListener listener, InstantSource clock) {
        return open(directory, config, listener, clock, new RequestPriority());
    }

    /** Opens the directory likewise, with maintenance that yields to the given requests. */
    public static ShardEngine open(
            Path directory,
            EngineConfig config,
            EngineListener listener,
            InstantSource clock,
            RequestPriority priority) {
        return open(directory, config, listener, clock, priority, null);
    }

    /**
     * Opens a directory without changing it. The index is recovered below {@code scratch}, and all
     * writes are discarded, so the caller must only read and must disable compaction.
     *
     * @throws StorageDirectoryException if the directory is in use or unreadable
     */
    public static ShardEngine openReadOnly(Path directory, EngineConfig config, Path scratch) {
        return open(
                directory,
                config,
                EngineListener.none(),
                InstantSource.system(),
                new RequestPriority(),
                scratch);
    }

    private static ShardEngine open(
            Path directory,
            EngineConfig config,
            EngineListener listener,
            InstantSource clock,
            RequestPriority priority,
            @Nullable Path scratch) {
        boolean isReadOnly = scratch != null;
        DirectoryLock lock =
                isReadOnly
                        ? DirectoryLock.acquireToRead(directory)
                        : DirectoryLock.acquire(directory);
        try {
            SegmentFiles files =
                    new DiskSegmentFiles(
                            directory.resolve("segments"), config.directWrites() && !isReadOnly);
            if (scratch != null) {
                ReadOnlyDisk disk = new ReadOnlyDisk(files, directory.resolve("index"), scratch);
                return new ShardEngine(
                        "read-only",
                        disk,
                        disk.index(config.indexCacheBytes()),
                        config,
                        listener,
                        clock,
                        priority,
                        () -> {
                            try (lock) {
                                disk.deleteIndex();
                            }
                        });
            }
            IndexSource source =
                    IndexSource.rocks(directory.resolve("index"), config.indexCacheBytes());
            String name = String.valueOf(directory.getFileName());
            try {
                return new ShardEngine(
                        name, files, source, config, listener, clock, priority, lock);
            } catch (ShardIndex.IndexException _) {
                // The index is now suspect, so this attempt verifies it first.
                return new ShardEngine(
                        name, files, source, config, listener, clock, priority, lock);
            }
        } catch (IOException | ShardIndex.IndexException e) {
            lock.close();
            throw new StorageDirectoryException(
                    "directory " + directory + " cannot be read: " + e.getMessage(), e);
        } catch (RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    /**
     * Visits the shards in a directory's index, for a disk that is otherwise unusable.
     *
     * @throws StorageDirectoryException if the index is also unreadable
     */
    public static void readIndex(Path directory, Consumer<ShardId> visitor) {
        try (ShardIndex index = RocksIndex.openReadOnly(directory.resolve("index"))) {
            index.forEach((shard, entry) -> visitor.accept(shard));
        } catch (ShardIndex.IndexException e) {
            throw new StorageDirectoryException(
                    "directory " + directory + " cannot be read: " + e.getMessage(), e);
        }
    }

    /**
     * Recovers the log and starts the engine's threads.
     *
     * @param lock closed with the engine
     */
    ShardEngine(
            String name,
            SegmentFiles files,
            IndexSource source,
            EngineConfig config,
            EngineListener listener,
            InstantSource clock,
            RequestPriority priority,
            AutoCloseable lock)
            throws IOException {
        this.config = config;
        this.clock = clock;
        this.priority = priority;
        this.lock = lock;
        this.listener = listener;
        this.files = files;
        // At most one batch at the end of the log can be torn.
        Recovery.Result recovered = Recovery.run(files, source, config.batchBytesMax());
        this.index = recovered.index();
        this.usage = recovered.usage();
        this.openedAt = recovered.end();
        try {
            this.log = new CommitLog(files, recovered, config, listener, this::markSuspect);
        } catch (IOException | RuntimeException e) {
            index.close();
            throw e;
        }
        this.gate = new WriteGate(config);
        this.reader = new ShardReader(files, index, this::markSuspect);
        this.committer = new Committer(name, log);
        this.uploads =
                new StreamedPut.Context(
                        committer,
                        new CoalescingBuffers(config.coalesceBytesMax()),
                        gate,
                        clock,
                        writeLatencies);
        this.scrubber = new Scrubber(files, recovered, log, listener);
        this.maintenance =
                new DiskMaintenance(
                        name,
                        new DiskProbe(name, files, usage, this::markSuspect, this::markLost),
                        new Compactor(
                                files,
                                recovered,
                                log,
                                config.maintenance().garbagePercentMin(),
                                listener),
                        scrubber,
                        usage,
                        config.maintenance(),
                        this::checkSpace,
                        priority,
                        damage);
        if (recovered.foundDamage()) {
            damage.add();
        }
        maintenance.start();
    }

    /**
     * Stores a shard. The future completes when the shard is durable, on an engine thread that
     * callbacks must not block.
     *
     * @param shard the entire shard with its checksums; the engine takes one reference and always
     *     releases it before the future completes
     * @param blake3 the sender's hash of the shard
     * @return a future that fails with {@link ShardException}: REJECTED if the shard is too large
     *     or different content is stored under this id, BUSY if the queue is full, DISK_FULL, or
     *     UNAVAILABLE after a disk failure or {@link #close}
     */
    public CompletableFuture<Void> put(ShardId id, ShardSlice shard, Bytes blake3) {
        ByteBuf payload = shard.blocks();
        int sizeBytes = payload.readableBytes();
        if (sizeBytes > config.shardSizeBytesMax()
                || blake3.size() != ShardLimits.HASH_SIZE_BYTES) {
            payload.release();
            return CompletableFuture.failedFuture(
                    new ShardException(
                            ShardFailure.REJECTED,
                            "invalid size or hash for a shard of " + sizeBytes + " bytes"));
        }
        RecordHeader header =
                new RecordHeader(RecordKind.SHARD, id, sizeBytes, blake3, clock.millis());
        long startNanos = System.nanoTime();
        CompletableFuture<Void> done =
                submit(PendingRecord.Purpose.PUT, header, payload, shard.checksums().values());
        var _ = done.thenRun(() -> writeLatencies.record(System.nanoTime() - startNanos));
        return done;
    }

    /** Computes the block checksums and calls {@link #put(ShardId, ShardSlice, Bytes)}. */
    public CompletableFuture<Void> put(ShardId id, ByteBuf payload, Bytes blake3) {
        return put(id, ShardSlice.of(payload, 0), blake3);
    }

    /**
     * Starts storing a shard that arrives in pieces. The first piece reserves {@code
     * lengthBytesMax} on the disk until the upload ends. Fails like {@link #put}, and with BUSY if
     * the shard is deleted meanwhile. The caller must limit the pieces that are outstanding.
     */
    public ShardReceiver upload(ShardId id, int lengthBytesMax) {
        if (lengthBytesMax < 1 || lengthBytesMax > config.shardSizeBytesMax()) {
            return new RejectedPut(
                    new ShardException(
                            ShardFailure.REJECTED,
                            "invalid shard size "
                                    + lengthBytesMax
                                    + ": expected 1 to "
                                    + config.shardSizeBytesMax()));
        }
        return new StreamedPut(uploads, id, lengthBytesMax);
    }

    /**
     * Deletes a shard. Completes when the deletion is durable and the payload of every record of
     * the shard is destroyed, or the shard does not exist. Fails like {@link #put}, except that
     * capacity limits do not apply.
     */
    public CompletableFuture<Void> delete(ShardId id) {
        RecordHeader header = RecordHeader.tombstone(id, clock.millis());
        return submit(PendingRecord.Purpose.DELETE, header, Unpooled.EMPTY_BUFFER, new int[0]);
    }

    /**
     * Reads the blocks that cover a range and verifies their stored checksums.
     *
     * @return the blocks, which the caller must release
     * @throws ShardException NOT_FOUND, CORRUPT, REJECTED for a range outside the shard, or
     *     UNAVAILABLE on an I/O error or after {@link #close}
     */
    public ShardSlice read(ShardId id, int offset, int lengthBytes) {
        try {
            return closeGuard.callIfOpen(() -> reader.read(id, offset, lengthBytes));
        } catch (ShardException e) {
            if (e.failure() == ShardFailure.CORRUPT) {
                damage.add();
            }
            throw e;
        }
    }

    /** Reads an entire shard and verifies its checksums and hash. Fails like {@link #read}. */
    public ShardStat verify(ShardId id) {
        return closeGuard.callIfOpen(() -> reader.verify(id));
    }

    /** Returns a shard's size and hash from the index, without reading its data. */
    public Optional<ShardStat> stat(ShardId id) {
        return closeGuard.callIfOpen(
                () -> index.find(id).map(e -> new ShardStat(e.sizeBytes(), e.blake3())));
    }

    /** See {@link ShardIndex#checksum}. */
    public long checksum() {
        return closeGuard.callIfOpen(index::checksum);
    }

    /** Returns the position of a shard's record, which compaction may change at any time. */
    public Optional<LogPoint> position(ShardId id) {
        return closeGuard.callIfOpen(() -> index.find(id).map(IndexEntry::position));
    }

    /** Returns whether a shard is deleted but not yet wiped. Deleting it again repeats the wipe. */
    public boolean isWipePending(ShardId id) {
        return closeGuard.callIfOpen(() -> index.isWipePending(id));
    }

    /** Visits a snapshot of all shards in key order. Blocks {@link #close} until it returns. */
    public void forEach(BiConsumer<ShardId, ShardStat> visitor) {
        forEachAfter(
                Optional.empty(),
                (id, stat) -> {
                    visitor.accept(id, stat);
                    return true;
                });
    }

    /**
     * Visits the shards after the given id (all if empty) in key order, until the visitor returns
     * false. Blocks {@link #close} until it returns.
     */
    public void forEachAfter(Optional<ShardId> after, BiPredicate<ShardId, ShardStat> visitor) {
        closeGuard.callIfOpen(() -> {
            index.forEachAfter(
                    after, (id, e) -> visitor.test(id, new ShardStat(e.sizeBytes(), e.blake3())));
            return true;
        });
    }

    /** Returns the size of all segments, including deleted shards that are not yet compacted. */
    public long usedBytes() {
        return usage.sizeBytes();
    }

    public long capacityBytes() {
        return config.capacityBytes();
    }

    /**
     * Returns the bytes available to puts before the disk is full, or 0 if the file system does not
     * respond.
     */
    public long availableBytes() {
        return Math.max(0, reportedAvailableBytes());
    }

    /** Unknown space is -1, because 0 would raise alerts and trim the history. */
    private long reportedAvailableBytes() {
        try {
            return config.availableBytes(log.remainingBytes());
        } catch (IOException e) {
            return -1;
        }
    }

    /** Returns why the disk was lost or became read-only. Does not block. */
    public Optional<String> knownFailure() {
        return Optional.ofNullable(lostReason).or(() -> Optional.ofNullable(log.readOnlyReason()));
    }

    /** Returns the current health. Queries the file system, so it blocks while a mount hangs. */
    public EngineHealth health() {
        Optional<String> failure = knownFailure();
        if (failure.isPresent()) {
            return new EngineHealth.Failed(failure.get());
        }
        try {
            long remaining = log.remainingBytes();
            if (config.availableBytes(remaining) == 0 && maintenance.degradedReason() == null) {
                return new EngineHealth.Degraded(
                        EngineHealth.FULL + Math.max(0, remaining) + " bytes left");
            }
        } catch (IOException e) {
            return new EngineHealth.Failed("disk is not responding: " + e.getMessage());
        }
        String maintenanceError = maintenance.degradedReason();
        return maintenanceError == null
                ? new EngineHealth.Healthy()
                : new EngineHealth.Degraded(maintenanceError);
    }

    /** Returns the requests to which background work on this disk yields. */
    public RequestPriority priority() {
        return priority;
    }

    /** Returns the signs of damage from recovery, reads and maintenance. */
    public DamageSigns damage() {
        return damage;
    }

    /** Returns the number of corrupt records found by the scrubber since startup. */
    public long corruptCount() {
        return scrubber.corruptCount();
    }

    /** Returns current statistics. Latencies cover the time since the last call. */
    public EngineReport report() {
        return new EngineReport(
                config.capacityBytes(),
                usage.chargedBytes(),
                usage.liveBytes(),
                reportedAvailableBytes(),
                reader.latencies().takeP99Us(),
                writeLatencies.takeP99Us(),
                scrubber.progressPermille(),
                scrubber.corruptCount());
    }

    private SpacePressure checkSpace() {
        files.restoreReserve(config.freeBytesMin());
        return SpacePressure.of(usage.chargedBytes(), availableBytes());
    }

    /**
     * Returns whether the disk has become permanently unreadable, regardless of the index contents.
     */
    public boolean isLost() {
        return lostReason != null;
    }

    private void markLost(String reason) {
        lostReason = reason;
        listener.onDiskLost(reason);
    }

    private void markSuspect(long segment) {
        maintenance.markSuspect(segment);
    }

    /** Returns the number of accepted records and started uploads that are not yet completed. */
    public int queuedCount() {
        return gate.count();
    }

    /**
     * Returns the end of the log when the engine was opened, which is where {@link #replay} stops.
     */
    public LogPoint openedAt() {
        return openedAt;
    }

    /**
     * Returns the position last saved by {@link #markPublished}, or an earlier one after a crash.
     */
    public LogPoint published() {
        return closeGuard.callIfOpen(index::published);
    }

    /**
     * Saves the position for {@link #published}. Not synced, so a crash may lose the latest value.
     */
    public void markPublished(LogPoint upTo) {
        closeGuard.callIfOpen(() -> {
            index.markPublished(upTo);
            return true;
        });
    }

    /** Notes that no more changes from before {@link #openedAt} will be published. */
    public void endReplay() {
        hasReplayEnded = true;
    }

    public boolean hasReplayEnded() {
        return hasReplayEnded;
    }

    /**
     * Visits the live shard records and tombstones between {@code from} and {@link #openedAt} in
     * log order. Reads only headers, on the calling thread.
     */
    public void replay(LogPoint from, Consumer<DurableChange> visitor) {
        LogReplay.run(
                files,
                from,
                openedAt,
                (header, at) -> {
                    ShardId shard = header.shard();
                    Optional<LogPoint> now =
                            closeGuard.callIfOpen(() ->
                                    switch (header.kind()) {
                                        case SHARD -> index.find(shard).map(IndexEntry::position);
                                        case TOMBSTONE ->
                                                index.tombstone(shard)
                                                        .filter(_ -> !index.isWipePending(shard));
                                    });
                    if (now.equals(Optional.of(at))) {
                        visitor.accept(DurableChange.of(header, at.plus(header.recordBytes())));
                    }
                });
    }

    /** Rejects new work, finishes accepted work and unlocks the directory. */
    @Override
    public void close() {
        if (!closeGuard.close()) {
            return;
        }
        // Retry on interrupt, so that no thread is still using the index when it is closed.
        boolean interrupted = false;
        while (true) {
            try {

                committer.close();
                maintenance.close();
                break;
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        // An open file would keep a failed disk from being unmounted.
        try (files;
                log) {
            files.ensureHeadroom(0);
            index.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            index.close();
            unlock();
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void unlock() {
        try {
            lock.close();
        } catch (Exception e) {
            throw new StorageDirectoryException(
                    "failed to release the directory lock: " + e.getMessage(), e);
        }
    }

    private CompletableFuture<Void> submit(
            PendingRecord.Purpose purpose, RecordHeader header, ByteBuf payload, int[] crcs) {
        try {
            gate.acquire(header);
        } catch (ShardException e) {
            payload.release();
            return CompletableFuture.failedFuture(e);
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        committer.enqueue(
                new PendingRecord(
                        purpose, header, payload, crcs, () -> gate.release(header), done));
        return done;
    }
}
