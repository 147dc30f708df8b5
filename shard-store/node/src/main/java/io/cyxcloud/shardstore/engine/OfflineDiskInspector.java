package io.cyxcloud.shardstore.engine;

import io.cyxcloud.events.value.Plural;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.index.RocksIndex;
import io.cyxcloud.shardstore.engine.index.ShardIndex;
import io.cyxcloud.shardstore.engine.log.DirectoryLock;
import io.cyxcloud.shardstore.engine.log.DiskSegmentFiles;
import io.cyxcloud.shardstore.engine.log.IndexEntry;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import io.cyxcloud.shardstore.engine.log.RecordCodec;
import io.cyxcloud.shardstore.engine.log.RecordHeader;
import io.cyxcloud.shardstore.engine.log.RecordReader;
import io.cyxcloud.shardstore.engine.log.SegmentFiles;
import io.cyxcloud.shardstore.engine.log.SegmentScan;
import io.cyxcloud.shardstore.engine.log.StorageDirectoryException;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Inspects the data directory of a stopped node without modifying it. Rebuilds the index state from
 * the segments and compares it with the stored index. Not thread-safe.
 */
public final class OfflineDiskInspector implements AutoCloseable {
    /**
     * Statistics of one disk.
     *
     * @param usedBytes size of all segments
     * @param liveBytes size of the live records according to the index
     * @param payloadBytes total payload size of all shards
     */
    public record Stats(
            int segmentCount,
            long usedBytes,
            long liveBytes,
            long shardCount,
            long payloadBytes,
            String logEnd) {}

    /** A shard's record metadata and the result of verifying its data. */
    public record Dump(String place, int sizeBytes, String blake3, String verdict) {}

    /**
     * A shard's last record in the segments.
     *
     * @param entry empty for a tombstone
     * @param isPending whether the shard changed after the index's checkpoint
     */
    public record LatestRecord(
            ShardId shard, LogPoint at, Optional<IndexEntry> entry, boolean isPending) {}

    /** An initially empty map with one record for each shard, which may exceed the memory. */
    public record LatestRecords(
            Consumer<LatestRecord> put,
            Function<ShardId, Optional<LatestRecord>> find,
            Iterable<LatestRecord> all) {}

    private final DirectoryLock lock;
    private final SegmentFiles files;
    private final RocksIndex index;

    /**
     * Locks and opens a data directory.
     *
     * @throws StorageDirectoryException if it is not a data directory, is in use, or has an
     *     unreadable index
     */
    public OfflineDiskInspector(Path directory) {
        if (!Files.isDirectory(directory.resolve("segments"))) {
            throw new StorageDirectoryException("directory " + directory + " holds no segments");
        }
        this.lock = DirectoryLock.acquireToRead(directory);
        try {
            this.files = new DiskSegmentFiles(directory.resolve("segments"), false);
            this.index = RocksIndex.openReadOnly(directory.resolve("index"));
        } catch (IOException | ShardIndex.IndexException e) {
            lock.close();
            throw new StorageDirectoryException(
                    "directory " + directory + " cannot be read: " + e.getMessage(), e);
        }
    }

    public Stats stats() throws IOException {
        NavigableMap<Long, Long> sizes = files.sizes();
        long[] shards = {0, 0};
        index.forEach((shard, entry) -> {
            shards[0]++;
            shards[1] += entry.sizeBytes();
        });
        return new Stats(
                sizes.size(),
                sizes.values().stream().mapToLong(size -> size).sum(),
                index.liveBytes().values().stream().mapToLong(live -> live).sum(),
                shards[0],
                shards[1],
                index.checkpoint().orElse(LogPoint.START).toString());
    }

    /** Describes a shard, or returns empty if it is not in the index. */
    public Optional<Dump> dump(ShardId shard) {
        return index.find(shard)
                .map(entry ->
                        new Dump(
                                entry.position().toString(),
                                entry.sizeBytes(),
                                entry.blake3().toString(),
                                findCorruption(shard, entry).orElse("intact")));
    }

    /** Returns the verified payload. Throws {@link ShardException} if it is corrupt. */
    public ByteBuffer payload(ShardId shard) {
        IndexEntry entry = index.find(shard).orElseThrow();
        ByteBuf blocks = RecordReader.read(files, shard, entry, 0, entry.sizeBytes()).blocks();
        try {
            ByteBuffer copy = ByteBuffer.allocate(blocks.readableBytes());
            blocks.readBytes(copy);
            return copy.flip();
        } finally {
            blocks.release();
        }
    }

    /**
     * Compares the index with the segments in both directions and verifies every shard. Records
     * after the index's checkpoint are skipped, because the next start replays them.
     *
     * @param errors receives one line per inconsistency
     * @param warnings receives one line per harmless anomaly
     * @return the number of inconsistencies
     */
    public long check(LatestRecords folded, Consumer<String> errors, Consumer<String> warnings)
            throws IOException {
        long[] count = {0};
        Consumer<String> counted =
                line -> {
                    count[0]++;
                    errors.accept(line);
                };
        fold(folded, counted, warnings);
        Map<Long, Long> live = new HashMap<>();
        index.forEach((shard, entry) -> {
            live.merge(entry.position().segment(), entry.recordBytes(), Long::sum);
            LatestRecord place = folded.find.apply(shard).orElse(null);
            if (place == null || !place.isPending) {
                checkEntry(shard, entry, place, counted);
            }
        });
        long pendingCount = 0;
        for (LatestRecord place : folded.all) {
            ShardId shard = place.shard;
            pendingCount += place.isPending ? 1 : 0;
            if (place.entry.isPresent() && !place.isPending) {
                if (index.find(shard).isEmpty()) {
                    counted.accept(shard + ": stored at " + place.at + " but not in the index");
                }
            } else {
                index.tombstone(shard)
                        .ifPresent(at ->
                                live.merge(
                                        at.segment(),
                                        RecordCodec.recordBytes(0, false),
                                        Long::sum));
            }
        }
        if (pendingCount > 0) {
            warnings.accept(
                    Plural.of(pendingCount, "shard") + " changed after the index's checkpoint");
        }
        checkLiveBytes(live, counted);
        return count[0];
    }

    /** Finds the latest record of each shard according to the segments. */
    private void fold(LatestRecords folded, Consumer<String> errors, Consumer<String> warnings)
            throws IOException {
        SegmentScan scan = new SegmentScan(files);
        LogPoint checkpoint = index.checkpoint().orElse(LogPoint.START);
        Set<LogPoint> reserved = Set.copyOf(index.reservations());
        for (var segment : files.sizes().entrySet()) {
            if (index.obsoleteSegments().contains(segment.getKey())) {
                warnings.accept("segment " + segment.getKey() + " is about to be removed");
                continue;
            }
            List<LogPoint> ends = new ArrayList<>();
            LogPoint end =
                    scan.scan(
                            new LogPoint(segment.getKey(), 0),
                            segment.getValue(),
                            (header, at) -> {
                                if (!ends.isEmpty() && scan.followsDamage()) {
                                    warnings.accept(
                                            "no records from " + ends.getLast() + " to " + at);
                                }
                                ends.add(at.plus(header.recordBytes()));
                                boolean isPending =
                                        at.compareTo(checkpoint) >= 0
                                                || reserved.contains(at)
                                                || folded.find
                                                        .apply(header.shard())
                                                        .filter(LatestRecord::isPending)
                                                        .isPresent();
                                folded.put.accept(
                                        new LatestRecord(
                                                header.shard(), at, entry(header, at), isPending));
                            });
            if (end.offset() < segment.getValue() && scan.followsDamage()) {
                warnings.accept("no records from " + end + " to the segment's end");
            }
        }
        if (checkpoint.offset() > files.sizes().getOrDefault(checkpoint.segment(), 0L)) {
            errors.accept(
                    "the index checkpoint " + checkpoint + " is beyond the end of the segments");
        }
    }

    private static Optional<IndexEntry> entry(RecordHeader header, LogPoint at) {
        return switch (header.kind()) {
            case SHARD -> Optional.of(IndexEntry.of(header, at));
            case TOMBSTONE -> Optional.empty();
        };
    }

    private void checkEntry(
            ShardId shard,
            IndexEntry entry,
            @Nullable LatestRecord place,
            Consumer<String> errors) {
        if (place == null) {
            errors.accept(shard + ": indexed at " + entry.position() + " but not in any segment");
        } else if (!place.entry.equals(Optional.of(entry))) {
            errors.accept(
                    shard
                            + ": indexed at "
                            + entry.position()
                            + " but "
                            + (place.entry.isPresent() ? "stored at " : "deleted at ")
                            + place.at);
        } else {
            findCorruption(shard, entry).ifPresent(bad -> errors.accept(shard + ": " + bad));
        }
    }

    private void checkLiveBytes(Map<Long, Long> live, Consumer<String> errors) throws IOException {
        Map<Long, Long> indexed = index.liveBytes();
        for (long segment : new TreeMap<>(files.sizes()).keySet()) {
            long actual = live.getOrDefault(segment, 0L);
            long recorded = indexed.getOrDefault(segment, 0L);
            if (actual != recorded) {
                errors.accept(
                        "segment "
                                + segment
                                + ": "
                                + recorded
                                + " live bytes recorded, actual "
                                + actual);
            }
        }
    }

    private Optional<String> findCorruption(ShardId shard, IndexEntry entry) {
        try {
            RecordReader.verify(files, shard, entry);
            return Optional.empty();
        } catch (ShardException e) {
            return Optional.of(e.failure() + ", " + e.reason());
        }
    }

    @Override
    public void close() {
        index.close();
        try {
            files.close();
        } catch (IOException e) {
            throw new StorageDirectoryException(
                    "failed to close the segment files: " + e.getMessage(), e);
        } finally {
            lock.close();
        }
    }
}
