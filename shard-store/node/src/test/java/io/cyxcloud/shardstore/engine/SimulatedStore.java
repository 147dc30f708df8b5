package io.cyxcloud.shardstore.engine;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.api.DiskMaintenanceConfig;
import io.cyxcloud.shardstore.engine.api.DurableChange;
import io.cyxcloud.shardstore.engine.api.EngineConfig;
import io.cyxcloud.shardstore.engine.api.EngineListener;
import io.cyxcloud.shardstore.engine.index.Recovery;
import io.cyxcloud.shardstore.engine.index.SegmentUsage;
import io.cyxcloud.shardstore.engine.log.IndexEntry;
import io.cyxcloud.shardstore.engine.log.PendingRecord;
import io.cyxcloud.shardstore.engine.log.RecordCodec;
import io.cyxcloud.shardstore.engine.log.RecordHeader;
import io.cyxcloud.shardstore.engine.log.RecordKind;
import io.cyxcloud.shardstore.engine.log.RecordReader;
import io.cyxcloud.shardstore.engine.log.Reservation;
import io.cyxcloud.shardstore.engine.maintenance.Compactor;
import io.cyxcloud.shardstore.engine.maintenance.Scrubber;
import io.cyxcloud.shardstore.engine.write.CommitLog;
import io.cyxcloud.shardstore.hash.Blake3;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Runs the engine's components single-threaded on simulated files and a simulated index, so that a
 * seed replays exactly. The real engine adds only threads and queues.
 */
final class SimulatedStore {
    static final int SIZE_BYTES_MAX = 9_000;
    static final EngineConfig CONFIG =
            new EngineConfig(
                    1L << 40,
                    64 << 10,
                    SIZE_BYTES_MAX,
                    64 << 10,
                    1 << 20,
                    64,
                    48 << 10,
                    0,
                    1 << 20,
                    false,
                    new DiskMaintenanceConfig(
                            30, 1, Duration.ofDays(1), 1, Duration.ofDays(1), Duration.ofDays(1)));

    static final int NUMBERS = 24;

    final DiskFaultInjector faults = new DiskFaultInjector();
    final SimulatedFiles files = new SimulatedFiles(faults);
    final MemoryIndex index = new MemoryIndex(faults);
    final Set<ShardId> reportedCorrupt = new HashSet<>();

    private final EngineListener listener =
            new EngineListener() {
                @Override
                public void onDurable(DurableChange change) {}

                @Override
                public void onCorrupt(ShardId shard, String detail) {
                    reportedCorrupt.add(shard);
                }
            };

    @SuppressWarnings("NullAway.Init")
    CommitLog log;

    @SuppressWarnings("NullAway.Init")
    SegmentUsage usage;

    @SuppressWarnings("NullAway.Init")
    Compactor compactor;

    @SuppressWarnings("NullAway.Init")
    Scrubber scrubber;

    void open() throws IOException {
        Recovery.Result found = Recovery.run(files, index, CONFIG.batchBytesMax());
        usage = found.usage();
        log = new CommitLog(files, found, CONFIG, listener, segment -> {});
        compactor =
                new Compactor(
                        files, found, log, CONFIG.maintenance().garbagePercentMin(), listener);
        scrubber = new Scrubber(files, found, log, listener);
    }

    /** Returns the deterministic content of a shard. Callers must not modify it. */
    static byte[] bytes(int number) {
        return BYTES.get(number);
    }

    private static byte[] generateBytes(int number) {
        byte[] bytes = new byte[number % 5 == 0 ? number : number * 7919 % SIZE_BYTES_MAX];
        new Random(number).nextBytes(bytes);
        return bytes;
    }

    static ShardId id(int number) {
        return IDS.get(number);
    }

    PendingRecord put(int number, CompletableFuture<Void> done) {
        return shardRecord(number, false, done);
    }

    private static PendingRecord shardRecord(
            int number, boolean streamed, CompletableFuture<Void> done) {
        ByteBuf payload = Unpooled.wrappedBuffer(bytes(number));
        return new PendingRecord(
                PendingRecord.Purpose.PUT,
                new RecordHeader(
                        RecordKind.SHARD,
                        id(number),
                        payload.readableBytes(),
                        HASHES.get(number),
                        7,
                        streamed),
                streamed ? Unpooled.EMPTY_BUFFER : payload,
                ShardSlice.crcsOf(payload),
                () -> {},
                done);
    }

    /** A non-empty shard that is streamed one page at a time. */
    final class Upload {
        final int number;
        final Reservation reservation;
        private int offset;

        Upload(int number, int spareBytes) {
            this.number = number;
            this.reservation =
                    new Reservation(PendingRecord.Purpose.PUT, bytes(number).length + spareBytes);
        }

        boolean isWritten() {
            return offset == bytes(number).length;
        }

        void writePiece() {
            int length = Math.min(RecordCodec.ALIGNMENT_BYTES, bytes(number).length - offset);
            var _ = log.write(reservation, Unpooled.wrappedBuffer(bytes(number), offset, length));
            offset += length;
        }

        /** Writes the remaining pieces and returns the record to commit. */
        PendingRecord finish(CompletableFuture<Void> done) {
            while (!isWritten()) {
                writePiece();
            }
            PendingRecord record = shardRecord(number, true, done);
            record.setReservation(reservation);
            return record;
        }
    }

    PendingRecord delete(int number, CompletableFuture<Void> done) {
        return new PendingRecord(
                PendingRecord.Purpose.DELETE,
                RecordHeader.tombstone(id(number), 8),
                Unpooled.EMPTY_BUFFER,
                new int[0],
                () -> {},
                done);
    }

    byte[] read(int number) {
        IndexEntry entry =
                index.find(id(number))
                        .orElseThrow(() ->
                                new ShardException(ShardFailure.NOT_FOUND, id(number).toString()));
        ShardSlice slice = RecordReader.read(files, id(number), entry, 0, entry.sizeBytes());
        ByteBuf blocks = slice.blocks();
        byte[] bytes = new byte[blocks.readableBytes()];
        blocks.readBytes(bytes).release();
        return bytes;
    }

    /** Returns whether any page of a shard's payload is in the segments. Ignores tiny shards. */
    boolean holdsPayload(int number) {
        byte[] bytes = bytes(number);
        for (int at = 0; at + 16 <= bytes.length; at += 2_048) {
            if (files.contains(Arrays.copyOfRange(bytes, at, at + 16))) {
                return true;
            }
        }
        return false;
    }

    /** Asserts that the live byte counts used by compaction match the index. */
    void checkUsage() {
        Map<Long, Long> live = new HashMap<>();
        index.forEach((shard, entry) ->
                live.merge(entry.position().segment(), entry.recordBytes(), Long::sum));
        for (int number = 0; number < NUMBERS; number++) {
            index.tombstone(id(number))
                    .ifPresent(at ->
                            live.merge(at.segment(), RecordCodec.recordBytes(0, false), Long::sum));
        }
        usage.all()
                .forEach((segment, used) -> {
                    if (used.liveBytes() != live.getOrDefault(segment, 0L)) {
                        throw new AssertionError(
                                "segment "
                                        + segment
                                        + ": "
                                        + used
                                        + ", actual live bytes "
                                        + live.get(segment));
                    }
                });
    }

    private static final List<ShardId> IDS =
            IntStream.range(0, NUMBERS).mapToObj(TestShards::id).toList();
    private static final List<byte[]> BYTES =
            IntStream.range(0, NUMBERS).mapToObj(SimulatedStore::generateBytes).toList();
    private static final List<Bytes> HASHES =
            IntStream.range(0, NUMBERS).mapToObj(number -> Blake3.hash(bytes(number))).toList();

    /** Runs a read and returns its failure, if any. */
    static Optional<ShardFailure> failure(Supplier<byte[]> read) {
        try {
            var _ = read.get();
            return Optional.empty();
        } catch (ShardException e) {
            return Optional.of(e.failure());
        }
    }
}
