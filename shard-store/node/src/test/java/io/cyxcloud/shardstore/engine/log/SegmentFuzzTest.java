package io.cyxcloud.shardstore.engine.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.shardstore.hash.Blake3;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardLimits;
import io.cyxcloud.testkit.FuzzTarget;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** The fuzz target for segment files. */
class SegmentFuzzTest {
    private static final int PAGE = RecordCodec.ALIGNMENT_BYTES;
    private static final int PIECE = 128;
    private static final LogPoint START = new LogPoint(1, 0);
    private static final ShardId SHARD =
            new ShardId(new ChunkId(new StreamId(new UUID(1, 2)), 3), 4);

    /** An input is the first 128 bytes of each page. The headers' checksums are recomputed. */
    static FuzzTarget segments() {
        return new FuzzTarget(
                8, List.of(seed()), List.of(ShardException.class), SegmentFuzzTest::scan);
    }

    private static byte[] seed() {
        ByteBuffer out = ByteBuffer.allocate(5 * PIECE);
        byte[] payload = new byte[9];
        CRC32C crc = new CRC32C();
        crc.update(payload);
        for (int page = 0; page < 2; page++) {
            var header =
                    new RecordHeader(
                            RecordKind.SHARD,
                            SHARD,
                            payload.length,
                            Blake3.hash(payload),
                            5,
                            page == 1);
            RecordCodec.encode(
                    header,
                    START.plus((long) page * PAGE),
                    new int[] {(int) crc.getValue()},
                    out.position(page * PIECE));
        }
        RecordCodec.encodePadding(START.plus(3 * PAGE), PAGE, out.position(3 * PIECE));
        RecordCodec.encode(
                RecordHeader.tombstone(SHARD, 6),
                START.plus(4 * PAGE),
                new int[0],
                out.position(4 * PIECE));
        return out.array();
    }

    /** Returns the number of intact records. */
    private static int scan(byte[] input) throws IOException {
        ByteBuffer file = ByteBuffer.allocate((input.length / PIECE + 1) * PAGE);
        for (int at = 0; at < input.length; at += PIECE) {
            ByteBuffer page =
                    file.slice(at / PIECE * PAGE, PAGE)
                            .put(input, at, Math.min(PIECE, input.length - at));
            int sizeBytes =
                    page.get(5) == 3
                            ? 0
                            : Math.clamp(page.getInt(32), 0, ShardLimits.SHARD_SIZE_BYTES_MAX);
            page.putInt(92, RecordCodec.headerCrc(page, 0, ShardLimits.blockCount(sizeBytes)));
        }
        InvocationHandler read =
                (_, _, arguments) -> {
                    int from = (int) (((LogPoint) arguments[0]).offset() + (long) arguments[1]);
                    ByteBuffer into = (ByteBuffer) arguments[2];
                    return into.put(file.slice(from, into.remaining()));
                };
        var files =
                (SegmentFiles)
                        Proxy.newProxyInstance(
                                SegmentFiles.class.getClassLoader(),
                                new Class<?>[] {SegmentFiles.class},
                                read);
        AtomicInteger count = new AtomicInteger();
        SegmentScan.Visitor verify =
                (header, at) -> {
                    if (header.kind() == RecordKind.SHARD) {
                        RecordReader.verify(files, header.shard(), IndexEntry.of(header, at));
                    }
                    count.incrementAndGet();
                };
        new SegmentScan(files)
                .scan(START, input.length / PIECE * PAGE + input.length % PIECE, 0, verify, verify);
        return count.get();
    }

    @Test
    void acceptsItsSeed() throws Exception {
        assertThat(scan(seed())).isEqualTo(3);
        segments().checkSeeds();
    }

    @Test
    void aTombstoneWithAPayloadIsSkippedAsDamage() throws IOException {
        byte[] input = seed();
        input[5] = RecordKind.TOMBSTONE.code();
        assertThat(scan(input)).isEqualTo(2);
    }
}
