package io.cyxcloud.shardstore.engine;

import io.cyxcloud.shardstore.engine.log.LogPoint;
import io.cyxcloud.shardstore.engine.log.RecordCodec;
import io.cyxcloud.shardstore.engine.log.SegmentFile;
import io.cyxcloud.shardstore.engine.log.SegmentFiles;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;

/**
 * In-memory segment files that simulate power cuts: each page written since the last sync
 * independently survives or is lost. Create, delete and truncate are durable on return, as the
 * interface requires.
 */
public final class SimulatedFiles implements SegmentFiles {
    private static final int PAGE = RecordCodec.ALIGNMENT_BYTES;

    /** The effect of a power cut on unsynced pages. */
    enum UnsyncedPages {
        LOST,
        KEPT,
        RANDOM
    }

    private static final class Write {
        final int offset;
        final byte[] bytes;
        final byte[] before;

        Write(int offset, byte[] bytes, byte[] before) {
            this.offset = offset;
            this.bytes = bytes;
            this.before = before;
        }
    }

    /** The visible contents of a file, zero beyond its size. Unsynced writes can be rolled back. */
    private static final class Content {
        byte[] bytes = new byte[16 * PAGE];
        int sizeBytes;
        int durableBytes;
        final BitSet holes = new BitSet();
        final List<Write> unsynced = new ArrayList<>();

        void write(int offset, byte[] fresh) {
            ensure(offset + fresh.length);
            byte[] before = Arrays.copyOfRange(bytes, offset, offset + fresh.length);
            put(offset, fresh, 0, fresh.length);
            unsynced.add(new Write(offset, fresh, before));
        }

        private void ensure(int end) {
            if (end > bytes.length) {
                bytes = Arrays.copyOf(bytes, 2 * end);
            }
        }

        private void put(int offset, byte[] fresh, int from, int length) {
            System.arraycopy(fresh, from, bytes, offset, length);
            sizeBytes = Math.max(sizeBytes, offset + length);
        }

        void sync() {
            durableBytes = sizeBytes;
            unsynced.clear();
        }

        void truncate(int toBytes) {
            if (toBytes < sizeBytes) {
                Arrays.fill(bytes, toBytes, sizeBytes, (byte) 0);
                sizeBytes = toBytes;
            }
            sync();
        }

        void powerOn(UnsyncedPages fate, Random random) {
            for (Write write : unsynced.reversed()) {
                System.arraycopy(write.before, 0, bytes, write.offset, write.before.length);
            }
            sizeBytes = durableBytes;
            for (Write write : unsynced) {
                for (int from = 0; from < write.bytes.length; from += PAGE) {
                    boolean retained =
                            switch (fate) {
                                case LOST -> false;
                                case KEPT -> true;
                                case RANDOM -> random.nextBoolean();
                            };
                    if (retained) {
                        put(write.offset + from, write.bytes, from, PAGE);
                    }
                }
            }
            sync();
        }
    }

    final DiskFaultInjector faults;
    long freeBytes = 1L << 40;
    long reserveBytes;
    boolean reserved = true;
    boolean punchesHoles = true;
    boolean overwritesInPlace = true;
    int syncCount;
    final List<LogPoint> reads = new ArrayList<>();
    final List<Integer> readSizes = new ArrayList<>();
    public final Map<Long, IOException> unreadable = new HashMap<>();
    private final NavigableMap<Long, Content> segments = new TreeMap<>();

    public SimulatedFiles(DiskFaultInjector faults) {
        this.faults = faults;
    }

    /** Simulates a reboot after a power cut. */
    void powerOn(UnsyncedPages fate, Random random) {
        segments.values().forEach(content -> content.powerOn(fate, random));
    }

    /** Returns whether a segment contains these bytes, now or after a power cut. */
    boolean contains(byte[] pattern) {
        for (Content content : segments.values()) {
            if (contains(content.bytes, content.sizeBytes, pattern)
                    || content.unsynced.stream()
                            .anyMatch(one -> contains(one.before, one.before.length, pattern))) {
                return true;
            }
        }
        return false;
    }

    private static boolean contains(byte[] bytes, int sizeBytes, byte[] pattern) {
        int length = pattern.length;
        for (int at = 0; at + length <= sizeBytes; at++) {
            if (bytes[at] == pattern[0]
                    && Arrays.equals(bytes, at, at + length, pattern, 0, length)) {
                return true;
            }
        }
        return false;
    }

    /** Flips a bit. The segment must have no unsynced writes. */
    void flipBit(long segment, long index, int bit) {
        existing(segment).bytes[(int) index] ^= (byte) (1 << bit);
    }

    private Content existing(long segment) {
        Content content = segments.get(segment);
        if (content == null) {
            throw new AssertionError("segment " + segment + " does not exist");
        }
        return content;
    }

    @Override
    public NavigableMap<Long, Long> sizes() {
        NavigableMap<Long, Long> sizes = new TreeMap<>();
        segments.forEach((segment, content) -> sizes.put(segment, (long) content.sizeBytes));
        return sizes;
    }

    @Override
    public long freeBytes() {
        long used = 0;
        for (Content content : segments.values()) {
            used += content.sizeBytes - (long) content.holes.cardinality() * PAGE;
        }
        return freeBytes - used - (reserved ? reserveBytes : 0);
    }

    @Override
    public boolean punchHole(LogPoint from, long lengthBytes) throws IOException {
        Content content = existing(from.segment());
        int start = (int) from.offset();
        int end = start + (int) lengthBytes;
        if (punchesHoles) {
            faults.step(
                    false,
                    () -> {
                        // Like a write, a hole may be lost in a power cut until it is synced.
                        int length = Math.min(end, content.sizeBytes) - start;
                        if (length > 0) {
                            content.write(start, new byte[length]);
                        }
                        content.holes.set(start / PAGE, end / PAGE);
                    });
        }
        return punchesHoles;
    }

    @Override
    public boolean overwritesInPlace() {
        return overwritesInPlace;
    }

    @Override
    public void ensureHeadroom(long bytes) {
        reserved &= freeBytes() >= bytes;
    }

    @Override
    public void restoreReserve(long freeBytesMin) {
        reserved |= freeBytes() > freeBytesMin + 2 * reserveBytes;
    }

    @Override
    public SegmentFile create(long segment) throws IOException {
        faults.step(false, () -> segments.put(segment, new Content()));
        return open(segment);
    }

    @Override
    public SegmentFile open(long segment) {
        return new OpenFile(existing(segment));
    }

    @Override
    public void delete(long segment) throws IOException {
        faults.step(false, () -> segments.remove(segment));
    }

    @Override
    public void read(LogPoint at, long skipBytes, ByteBuffer into) throws IOException {
        Content content = segments.get(at.segment());
        if (content == null) {
            throw new NoSuchFileException("segment " + at.segment());
        }
        reads.add(at);
        readSizes.add(into.remaining());
        long from = at.offset() + skipBytes;
        if (from + into.remaining() > content.sizeBytes) {
            throw new EOFException("segment " + at.segment());
        }
        into.put(content.bytes, (int) from, into.remaining());
    }

    @Override
    public void probe(long segment) throws IOException {
        if (!segments.containsKey(segment)) {
            throw new NoSuchFileException("segment " + segment);
        }
        IOException failure = unreadable.get(segment);
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public void close() {}

    private final class OpenFile implements SegmentFile {
        private final Content content;

        OpenFile(Content content) {
            this.content = content;
        }

        @Override
        public void reserve(long fromBytes, long lengthBytes) {}

        @Override
        public void write(ByteBuffer pages, long offset) throws IOException {
            byte[] bytes = new byte[pages.remaining()];
            pages.get(bytes);
            if (bytes.length % PAGE != 0 || offset % PAGE != 0) {
                throw new AssertionError(
                        "write is not page-aligned: " + offset + "+" + bytes.length);
            }
            // Overwriting allocated pages needs no additional space.
            long growth = offset + bytes.length - content.sizeBytes;
            if (growth > 0 && growth > freeBytes()) {
                throw new IOException("No space left on device");
            }
            faults.step(true, () -> content.write((int) offset, bytes));
        }

        @Override
        public void sync() throws IOException {
            syncCount++;
            faults.step(true, content::sync);
        }

        @Override
        public void truncate(long sizeBytes) throws IOException {
            faults.step(false, () -> content.truncate((int) sizeBytes));
        }

        @Override
        public void close() {}
    }
}
