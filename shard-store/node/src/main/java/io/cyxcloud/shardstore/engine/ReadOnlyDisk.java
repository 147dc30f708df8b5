package io.cyxcloud.shardstore.engine;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.shardstore.engine.index.IndexSource;
import io.cyxcloud.shardstore.engine.index.RocksIndex;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import io.cyxcloud.shardstore.engine.log.SegmentFile;
import io.cyxcloud.shardstore.engine.log.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.NavigableMap;
import java.util.Objects;

/**
 * Lets an engine recover a stopped disk without changing it: writes to segments are discarded, and
 * the index is a temporary copy. Thread-safe.
 */
final class ReadOnlyDisk implements SegmentFiles {
    private static final SegmentFile DISCARDING =
            new SegmentFile() {
                @Override
                public void reserve(long fromBytes, long lengthBytes) {}

                @Override
                public void write(ByteBuffer pages, long offset) {
                    pages.position(pages.limit());
                }

                @Override
                public void sync() {}

                @Override
                public void truncate(long sizeBytes) {}

                @Override
                public void close() {}
            };

    private final SegmentFiles segments;
    private final Path copy;

    ReadOnlyDisk(SegmentFiles segments, Path index, Path scratch) throws IOException {
        this.segments = segments;
        this.copy = Files.createTempDirectory(scratch, "index");
        for (String name : names(index)) {
            // RocksDB never modifies a table file.
            if (name.endsWith(".sst")) {
                Files.createSymbolicLink(copy.resolve(name), index.resolve(name).toAbsolutePath());
            } else {
                byte[] content;
                try {
                    content = Files.readAllBytes(index.resolve(name));
                } catch (IOException _) {
                    continue; // The engine rebuilds an incomplete index from the segments.
                }
                var _ = DurableFiles.create(copy.resolve(name), content);
            }
        }
    }

    IndexSource index(long cacheBytes) {
        RocksIndex.markSuspect(copy); // A copy is opened only once.
        return IndexSource.rocks(copy, cacheBytes);
    }

    /** Deletes the copy of the index, which must be closed. */
    void deleteIndex() throws IOException {
        for (String name : names(copy)) {
            Files.delete(copy.resolve(name));
        }
        Files.delete(copy);
    }

    @Override
    public NavigableMap<Long, Long> sizes() throws IOException {
        return segments.sizes();
    }

    @Override
    public void read(LogPoint at, long skipBytes, ByteBuffer into) throws IOException {
        segments.read(at, skipBytes, into);
    }

    /** A disk that seems full would move live shards into discarded writes. */
    @Override
    public long freeBytes() {
        return 1L << 50;
    }

    @Override
    public boolean punchHole(LogPoint from, long lengthBytes) {
        return true;
    }

    @Override
    public void ensureHeadroom(long bytes) {}

    @Override
    public void restoreReserve(long freeBytesMin) {}

    @Override
    public SegmentFile create(long segment) {
        return DISCARDING;
    }

    @Override
    public SegmentFile open(long segment) {
        return DISCARDING;
    }

    @Override
    public void delete(long segment) {}

    @Override
    public void probe(long segment) {}

    @Override
    public void close() throws IOException {
        segments.close();
    }

    private static String[] names(Path directory) {
        return Objects.requireNonNullElse(directory.toFile().list(), new String[0]);
    }
}
