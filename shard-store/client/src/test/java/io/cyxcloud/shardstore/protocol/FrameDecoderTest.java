package io.cyxcloud.shardstore.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.trace.TraceContext;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.testkit.FuzzTarget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * Tests that every frame round-trips, even when fragmented, and that invalid input yields a
 * Malformed frame.
 */
class FrameDecoderTest {
    private static final ShardId SHARD =
            new ShardId(new ChunkId(new StreamId(new UUID(0x0102030405060708L, -2)), 7), 13);
    private static final Bytes HASH = Bytes.copyOf(new byte[32]);
    private static final List<Frame> FRAMES =
            List.of(
                    Frame.Hello.of(10, 1 << 20),
                    new Frame.PutBegin(1, SHARD, 65_537, HASH, new BlockCrcs(new int[] {-1, 5})),
                    new Frame.Write(1, -7, SHARD, 1 << 20, 65_536, 9, new BlockCrcs(new int[] {3})),
                    new Frame.Finish(1, -7, 65_545, HASH),
                    new Frame.Abort(1, -7),
                    new Frame.PutOk(1),
                    new Frame.Get(2, SHARD, 100, 65_536),
                    new Frame.GetBegin(2, 65_537, 3, new BlockCrcs(new int[] {-1, 5})),
                    new Frame.Stat(3, SHARD),
                    new Frame.StatOk(3, new ShardStat(9, HASH)),
                    new Frame.Ping(4),
                    new Frame.Pong(Long.MAX_VALUE),
                    new Frame.Failed(5, ShardFailure.BUSY, 50, "später"),
                    new Frame.Cancel(6),
                    new Frame.Delete(7, SHARD),
                    new Frame.DeleteOk(7),
                    new Frame.ListShards(8, ShardRange.all(), 4_096),
                    new Frame.ListShards(
                            9, new ShardRange(Optional.of(SHARD), Optional.of(SHARD)), 1),
                    new Frame.ListPage(9, new ShardPage(List.of(), false)),
                    new Frame.ListPage(
                            9,
                            new ShardPage(
                                    List.of(new ShardPage.Entry(SHARD, new ShardStat(5, HASH))),
                                    true)),
                    new Frame.Verify(10, SHARD),
                    new Frame.Checksum(11),
                    new Frame.ChecksumOk(11, -2),
                    new Frame.Trace(
                            12,
                            new TraceContext("0123456789abcdef".repeat(2), "fedcba9876543210")));

    private static final List<byte[]> ENCODED =
            FRAMES.stream()
                    .map(frame -> {
                        ByteBuf wire = FrameFormat.encode(UnpooledByteBufAllocator.DEFAULT, frame);
                        byte[] bytes = ByteBufUtil.getBytes(wire);
                        wire.release();
                        return bytes;
                    })
                    .toList();

    @Test
    void decodesEveryFrameSplitAtAnyByte() {
        for (Frame frame : FRAMES) {
            ByteBuf wire = FrameFormat.encode(UnpooledByteBufAllocator.DEFAULT, frame);
            for (int cut = 0; cut <= wire.readableBytes(); cut++) {
                List<Frame> read =
                        read(wire.copy(0, cut), wire.copy(cut, wire.readableBytes() - cut));
                assertThat(read).containsExactly(frame);
            }
            wire.release();
        }
    }

    @Test
    void forwardsDataIncrementally() {
        ByteBuf body = Unpooled.wrappedBuffer(new byte[1000]);
        ByteBuf wire =
                FrameFormat.encode(UnpooledByteBufAllocator.DEFAULT, new Frame.Data(9, body));
        EmbeddedChannel channel = new EmbeddedChannel(new FrameDecoder());
        channel.writeInbound(wire.readRetainedSlice(116));
        Frame.Data piece = channel.readInbound();
        assertThat(piece.bytes().readableBytes()).isEqualTo(100);
        piece.bytes().release();
        channel.writeInbound(wire);
        piece = channel.readInbound();
        assertThat(piece.bytes().readableBytes()).isEqualTo(900);
        piece.bytes().release();
        channel.finishAndReleaseAll();
    }

    @Test
    void hostileLengthEndsTheConnectionBeforeAnyAllocation() {
        ByteBuf wire = Unpooled.buffer().writeInt(Integer.MAX_VALUE).writeZero(1_000);
        assertThat(read(wire))
                .singleElement()
                .isInstanceOfSatisfying(
                        Frame.Malformed.class, m -> assertThat(m.requestId()).isZero());
    }

    @Test
    void malformedBodyEndsOnlyItsRequest() {
        ByteBuf wire =
                FrameFormat.encode(UnpooledByteBufAllocator.DEFAULT, new Frame.Stat(3, SHARD));
        wire.setInt(16 + 16, -1); // chunk index
        wire.writeBytes(FrameFormat.encode(UnpooledByteBufAllocator.DEFAULT, new Frame.Ping(4)));
        List<Frame> read = read(wire);
        assertThat(read).hasSize(2);
        assertThat(read.get(0))
                .isInstanceOfSatisfying(
                        Frame.Malformed.class, m -> assertThat(m.requestId()).isEqualTo(3));
        assertThat(read.get(1)).isEqualTo(new Frame.Ping(4));
    }

    @Test
    void unknownTypeIsSkipped() {
        ByteBuf wire = Unpooled.buffer();
        wire.writeInt(5).writeByte(99).writeByte(0).writeShort(0).writeLong(8).writeZero(5);
        wire.writeBytes(FrameFormat.encode(UnpooledByteBufAllocator.DEFAULT, new Frame.Ping(9)));
        assertThat(read(wire).getLast()).isEqualTo(new Frame.Ping(9));
    }

    @Test
    void truncatesLongMessageAtCharacterBoundary() {
        var failed = new Frame.Failed(1, ShardFailure.BUSY, 0, "ä".repeat(1_000));
        ByteBuf wire = FrameFormat.encode(UnpooledByteBufAllocator.DEFAULT, failed);
        assertThat(read(wire))
                .singleElement()
                .isInstanceOfSatisfying(
                        Frame.Failed.class,
                        f -> assertThat(f.message()).matches("ä+").hasSizeLessThan(257));
    }

    @Test
    void negotiatesNewestCommonVersion() {
        Frame.Hello now = Frame.Hello.of(10, 10);
        assertThat(now.negotiate(now)).isEqualTo(Frame.Hello.VERSION);
        assertThat(now.negotiate(new Frame.Hello(9, 2, 1024, 1, 1))).isEqualTo(Frame.Hello.VERSION);
        assertThatThrownBy(() -> now.negotiate(new Frame.Hello(3, 1, 1024, 1, 1)))
                .isInstanceOf(ShardException.class)
                .hasMessageContaining("1 to 3");
        assertThatThrownBy(() -> now.negotiate(new Frame.Hello(9, 8, 1024, 1, 1)))
                .isInstanceOf(ShardException.class)
                .hasMessageContaining("8 to 9");
    }

    /** No input throws or leaks a buffer, and fragmentation does not change the frames. */
    static FuzzTarget frames() {
        return new FuzzTarget(
                4,
                ENCODED,
                List.of(),
                input -> assertThat(decode(input, 7)).isEqualTo(decode(input, input.length)));
    }

    private static List<Object> decode(byte[] input, int stepBytes) {
        ByteBuf wire = Unpooled.buffer(input.length);
        FrameDecoder decoder = new FrameDecoder();
        List<Object> frames = new ArrayList<>();
        for (int at = 0; at < input.length; at += stepBytes) {
            wire.writeBytes(input, at, Math.min(stepBytes, input.length - at));
            for (int before = -1; wire.isReadable() && before != wire.readerIndex(); ) {
                before = wire.readerIndex();
                decoder.read(wire, frames);
            }
        }
        for (Object frame : frames) {
            if (frame instanceof Frame.Data data) {
                data.bytes().release();
            }
        }
        frames.removeIf(Frame.Data.class::isInstance);
        assertThat(wire.release()).as("the last reference").isTrue();
        return frames;
    }

    @Test
    void fuzzTargetAcceptsItsSeeds() throws Exception {
        frames().checkSeeds();
    }

    private static List<Frame> read(ByteBuf... pieces) {
        List<Frame> frames = new ArrayList<>();
        EmbeddedChannel channel = new EmbeddedChannel(new FrameDecoder());
        for (ByteBuf piece : pieces) {
            channel.writeInbound(piece);
            var _ = drain(channel, frames);
        }
        channel.finishAndReleaseAll();
        return frames;
    }

    /** Drains the channel. Returns whether the decoder reported a connection-level error. */
    private static boolean drain(
            EmbeddedChannel channel, @org.jspecify.annotations.Nullable List<Frame> into) {
        boolean fatal = false;
        for (Frame f = channel.readInbound(); f != null; f = channel.readInbound()) {
            fatal |= f instanceof Frame.Malformed m && m.requestId() == 0;
            if (f instanceof Frame.Data data) {
                data.bytes().release();
            }
            if (into != null) {
                into.add(f);
            }
        }
        return fatal;
    }
}
