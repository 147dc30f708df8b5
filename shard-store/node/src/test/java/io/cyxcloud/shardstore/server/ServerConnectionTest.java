package io.cyxcloud.shardstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.trace.TraceContext;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.shardstore.hash.Blake3;
import io.cyxcloud.shardstore.protocol.BlockCrcs;
import io.cyxcloud.shardstore.protocol.Frame;
import io.cyxcloud.shardstore.protocol.FrameDecoder;
import io.cyxcloud.shardstore.protocol.FrameEncoder;
import io.cyxcloud.shardstore.protocol.FrameLane;
import io.cyxcloud.shardstore.protocol.PeerCredentials;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import io.cyxcloud.testkit.Repetitions;
import io.cyxcloud.testkit.Seeds;
import io.cyxcloud.testkit.TestAuthority;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests one server connection without a socket, and checks that all buffers and budget are released
 * afterwards.
 */
class ServerConnectionTest {
    private static final int LONG_TIMEOUT_MS = 60_000;
    private static final int SHORT_TIMEOUT_MS = 400;
    private static final int BLOCK = 65_536;
    private static final byte[] CONTENT = new byte[1_000];
    private static final Bytes HASH = Blake3.hash(CONTENT);

    @TempDir static Path directory;
    private static PeerCredentials credentials;

    private final UnpooledByteBufAllocator alloc = new UnpooledByteBufAllocator(true);
    private final InMemoryShardHandler shards = new InMemoryShardHandler(Runnable::run);
    private final AdmissionControl admission = new AdmissionControl(new InFlightBudget(4, 1 << 20));
    private final AtomicReference<PeerSession> session = new AtomicReference<>();
    private EmbeddedChannel channel = connection(LONG_TIMEOUT_MS);

    @BeforeAll
    static void certificates() throws IOException {
        credentials =
                PeerCredentials.server(
                        new TestAuthority(directory).issue("disk", "n1"), rejection -> {});
    }

    private EmbeddedChannel connection(int stallTimeoutMs) {
        ServerLimits limits =
                new ServerLimits(
                        1,
                        4,
                        4,
                        1 << 20,
                        1 << 20,
                        LONG_TIMEOUT_MS,
                        stallTimeoutMs,
                        10 * LONG_TIMEOUT_MS,
                        50);
        EmbeddedChannel opened = new EmbeddedChannel();
        opened.config().setAllocator(alloc);
        ShardServerContext scope =
                new ShardServerContext(
                        new DiskId("n1"),
                        shards,
                        limits,
                        ServerTransports.both(),
                        credentials,
                        admission,
                        new ServerCounters());
        ServerConnection connection =
                new ServerConnection(
                        scope,
                        PeerIdentity.parse("cyx://gateway/g1"),
                        null,
                        opened.eventLoop(),
                        (failure, message) ->
                                opened.writeAndFlush(new Frame.Failed(0, failure, 0, message))
                                        .addListener(ChannelFutureListener.CLOSE));
        session.set(connection.session);
        opened.pipeline().addLast(new ServerLane(connection, FrameLane.ofConnection(opened)));
        return opened;
    }

    @AfterEach
    void assertNoLeaks() {
        shards.gate.complete(null);
        channel.runPendingTasks();
        channel.finishAndReleaseAll();
        assertThat(admission.nodeBudget().requestCount()).isZero();
        assertThat(admission.nodeBudget().byteCount()).isZero();
        assertThat(admission.uploadCount()).isZero();
        assertThat(alloc.metric().usedDirectMemory()).isZero();
    }

    @Test
    void rejectsRequestBeforeHello() {
        assertThat(exchange(new Frame.Ping(1))).first().isInstanceOf(Frame.Hello.class);
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void rejectsReusedRequestId() {
        sendHello();
        assertThat(exchange(new Frame.Ping(5))).containsExactly(new Frame.Pong(5));
        assertThat(failure(exchange(new Frame.Ping(5)))).isEqualTo(ShardFailure.PROTOCOL);
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void malformedPutFailsOnlyItselfAndDrainsData() {
        sendHello();
        assertThat(failure(exchange(new Frame.Malformed(1, "index"))))
                .isEqualTo(ShardFailure.PROTOCOL);
        assertThat(exchange(data(1, 100), data(1, 900), new Frame.Ping(2)))
                .containsExactly(new Frame.Pong(2));
    }

    @Test
    void excessDataFailsOnlyThePut() {
        sendHello();
        assertThat(failure(exchange(put(1), data(1, 600), data(1, 600))))
                .isEqualTo(ShardFailure.PROTOCOL);
        assertThat(exchange(put(2), data(2, 600), data(2, 400)))
                .containsExactly(new Frame.PutOk(2));
        assertThat(shards.shards).hasSize(1);
    }

    @Test
    void dataForUnknownRequestClosesConnection() {
        sendHello();
        assertThat(failure(exchange(data(7, 1)))).isEqualTo(ShardFailure.PROTOCOL);
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void cancelledPutReleasesBudget() {
        sendHello();
        assertThat(exchange(put(1), data(1, 600), new Frame.Cancel(1), data(1, 400))).isEmpty();
        assertThat(admission.nodeBudget().byteCount()).isZero();
        assertThat(shards.shards).isEmpty();
    }

    @Test
    void putCancelledDuringStoreGetsNoResponse() {
        sendHello();
        shards.gate = new CompletableFuture<>();
        assertThat(exchange(put(1), data(1, 1_000), new Frame.Cancel(1))).isEmpty();
        assertThat(admission.nodeBudget().requestCount()).isEqualTo(1);
        shards.gate.complete(null);
        assertThat(exchange(new Frame.Ping(2))).containsExactly(new Frame.Pong(2));
        assertThat(admission.nodeBudget().requestCount()).isZero();
    }

    @Test
    void payloadWithWrongChecksumIsNotStored() {
        sendHello();
        Frame flipped = new Frame.Data(1, Unpooled.wrappedBuffer(new byte[] {1}));
        assertThat(failure(exchange(put(1), data(1, 999), flipped)))
                .isEqualTo(ShardFailure.CORRUPT);
        flipped = new Frame.Data(2, Unpooled.wrappedBuffer(new byte[] {1}));
        assertThat(failure(exchange(write(2, 7, 0, 1), flipped))).isEqualTo(ShardFailure.CORRUPT);
        assertThat(shards.shards).isEmpty();
    }

    @Test
    void piecesAreStoredByOffsetWhateverTheOrderOfTheirData() {
        sendHello();
        Frame finish = new Frame.Finish(3, 7, BLOCK + 5, Blake3.hash(new byte[BLOCK + 5]));
        var trace = new Frame.Trace(3, new TraceContext("1".repeat(32), "2".repeat(16)));
        assertThat(
                        exchange(
                                write(1, 7, 0, BLOCK),
                                write(2, 7, BLOCK, 5),
                                trace,
                                finish,
                                data(2, 5)))
                .isEmpty();
        assertThat(exchange(data(1, BLOCK)))
                .containsExactlyInAnyOrder(
                        new Frame.PutOk(1), new Frame.PutOk(2), new Frame.PutOk(3));
        assertThat(shards.shards.get(shard())).hasSize(BLOCK + 5);
        assertThat(shards.finishTrace).isEqualTo(trace.context());
    }

    @Test
    void overlappingPieceEndsTheUpload() {
        sendHello();
        assertThat(exchange(write(1, 7, 0, BLOCK), data(1, BLOCK))).hasSize(1);
        assertThat(failure(exchange(write(2, 7, 0, 5), data(2, 5))))
                .isEqualTo(ShardFailure.PROTOCOL);
        assertThat(failure(exchange(new Frame.Finish(3, 7, BLOCK, HASH))))
                .isEqualTo(ShardFailure.UNAVAILABLE);
        assertThat(shards.shards).isEmpty();
    }

    @Test
    void idleUploadsHoldNoBudgetButAreLimited() {
        sendHello();
        for (int id = 1; id <= 12; id++) {
            assertThat(exchange(write(id, id, 0, 9), data(id, 9)))
                    .containsExactly(new Frame.PutOk(id));
        }
        assertThat(admission.nodeBudget().requestCount()).isZero();
        assertThat(admission.nodeBudget().byteCount()).isZero();
        assertThat(failure(exchange(write(17, 17, 0, 9)))).isEqualTo(ShardFailure.BUSY);
        for (int other = 0; other < 4; other++) {
            assertThat(admission.tryOpenUpload(other)).as("another connection").isTrue();
        }
        assertThat(admission.tryOpenUpload(0)).as("beyond the node's limit").isFalse();
        for (int other = 0; other < 4; other++) {
            admission.closeUpload();
        }
        assertThat(exchange(new Frame.Abort(18, 1), write(19, 17, 0, 9), data(19, 9)))
                .containsExactly(new Frame.PutOk(18), new Frame.PutOk(19));
    }

    @Test
    void abandonedUploadsExpire() {
        sendHello();
        assertThat(exchange(write(1, 7, 0, BLOCK), data(1, BLOCK))).hasSize(1);
        assertThat(exchange(write(2, 8, 0, 9), data(2, 9), new Frame.Finish(3, 8, 10, HASH)))
                .hasSize(1);
        assertThat(exchange(write(4, 9, 0, 9), data(4, 9))).hasSize(1);
        // The uploads that lack a byte or only their FINISH expire before the idle one.
        Objects.requireNonNull(session.get())
                .checkTimeouts(System.nanoTime() + TimeUnit.MINUTES.toNanos(3));
        assertThat(failure(exchange())).isEqualTo(ShardFailure.TIMEOUT);
        assertThat(admission.uploadCount()).isEqualTo(1);
        Objects.requireNonNull(session.get())
                .checkTimeouts(System.nanoTime() + TimeUnit.MINUTES.toNanos(21));
        assertThat(admission.uploadCount()).isZero();
        assertThat(shards.shards).isEmpty();
    }

    @Test
    void tooManyRequestsAreBusy() {
        sendHello();
        assertThat(exchange(put(1), put(2), put(3), put(4))).isEmpty();
        assertThat(failure(exchange(put(5)))).isEqualTo(ShardFailure.BUSY);
        assertThat(exchange(data(5, 1_000), data(1, 1_000))).containsExactly(new Frame.PutOk(1));
    }

    @Test
    void putWithoutDataTimesOut() {
        channel.finishAndReleaseAll();
        channel = connection(SHORT_TIMEOUT_MS);
        sendHello();
        channel.writeInbound(put(1), data(1, 1));
        Awaitility.await()
                .atMost(5, TimeUnit.SECONDS)
                .pollInterval(5, TimeUnit.MILLISECONDS)
                .until(() -> {
                    channel.runScheduledPendingTasks();
                    return admission.nodeBudget().requestCount() == 0;
                });
        assertThat(failure(exchange())).isEqualTo(ShardFailure.TIMEOUT);
        assertThat(channel.isOpen()).isTrue();
    }

    @Test
    void disconnectsPeerThatDoesNotRead() {
        channel.finishAndReleaseAll();
        channel = connection(SHORT_TIMEOUT_MS);
        sendHello();
        shards.shards.put(shard(), new byte[300_000]);
        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
        // Only GET_BEGIN is sent.
        assertThat(exchange(new Frame.Get(1, shard(), 0, 300_000))).hasSize(1);
        assertThat(admission.nodeBudget().byteCount()).isGreaterThan(300_000);
        Awaitility.await()
                .atMost(5, TimeUnit.SECONDS)
                .pollInterval(5, TimeUnit.MILLISECONDS)
                .until(() -> {
                    channel.runScheduledPendingTasks();
                    return !channel.isOpen();
                });
    }

    /** Fuzzes frame sequences with mutated bytes and checks that nothing throws or leaks. */
    @Test
    void survivesFuzzing() {
        SplittableRandom random = new SplittableRandom(Seeds.next());

        channel.finishAndReleaseAll();
        for (int i = 0; i < Repetitions.of("cases", 1_000, 3_000); i++) {
            channel = connection(LONG_TIMEOUT_MS);
            channel.pipeline().addFirst(new FrameDecoder(), new FrameEncoder());
            ByteBuf wire = session(random);
            while (wire.isReadable() && channel.isOpen()) {
                int count = Math.min(wire.readableBytes(), 1 + random.nextInt(1_500));
                channel.writeInbound(wire.readRetainedSlice(count));
            }
            wire.release();
            channel.finishAndReleaseAll();
            assertThat(admission.nodeBudget().requestCount()).isZero();
            assertThat(admission.nodeBudget().byteCount()).isZero();
            assertThat(admission.uploadCount()).isZero();
        }
    }

    private ByteBuf session(SplittableRandom random) {
        EmbeddedChannel encoder = new EmbeddedChannel(new FrameEncoder());
        encoder.writeOutbound(Frame.Hello.of(100, 1 << 20));
        for (int id = 1; id < 12; id++) {
            switch (random.nextInt(7)) {
                case 0 -> encoder.writeOutbound(new Frame.Get(id, shard(), random.nextInt(900), 9));
                case 1 -> encoder.writeOutbound(new Frame.Stat(id, shard()));
                case 2 -> encoder.writeOutbound(new Frame.Cancel(1 + random.nextInt(id)));
                case 3 -> encoder.writeOutbound(write(id, id % 3, 0, 1_000), data(id, 1_000));
                case 4 -> encoder.writeOutbound(new Frame.Finish(id, id % 3, 1_000, HASH));
                default ->
                        encoder.writeOutbound(
                                put(id), data(id, 400), data(id, 300 + random.nextInt(301)));
            }
        }
        ByteBuf wire = Unpooled.buffer();
        for (ByteBuf part = encoder.readOutbound(); part != null; part = encoder.readOutbound()) {
            wire.writeBytes(part);
            part.release();
        }
        encoder.finishAndReleaseAll();
        for (int changes = random.nextInt(4); changes > 0; changes--) {
            wire.setByte(random.nextInt(wire.readableBytes()), random.nextInt());
        }
        return wire;
    }

    private void sendHello() {
        assertThat(exchange(Frame.Hello.of(10, 1 << 20))).hasSize(1);
    }

    private List<Frame> exchange(Frame... frames) {
        for (Frame frame : frames) {
            channel.writeInbound(frame);
        }
        channel.runPendingTasks();
        List<Frame> responses = new ArrayList<>();
        for (Frame f = channel.readOutbound(); f != null; f = channel.readOutbound()) {
            if (f instanceof Frame.Data data) {
                data.bytes().release();
            }
            responses.add(f);
        }
        return responses;
    }

    private static ShardFailure failure(List<Frame> responses) {
        return ((Frame.Failed) responses.getLast()).failure();
    }

    private static Frame put(long id) {
        return new Frame.PutBegin(id, shard(), CONTENT.length, HASH, crcs(CONTENT.length));
    }

    private static Frame write(long id, long uploadId, int offset, int length) {
        return new Frame.Write(id, uploadId, shard(), 2 * BLOCK, offset, length, crcs(length));
    }

    private static BlockCrcs crcs(int zeroBytes) {
        return new BlockCrcs(ShardSlice.crcsOf(Unpooled.wrappedBuffer(new byte[zeroBytes])));
    }

    private static Frame data(long id, int count) {
        return new Frame.Data(id, Unpooled.wrappedBuffer(new byte[count]));
    }

    private static ShardId shard() {
        return new ShardId(new ChunkId(new StreamId(new UUID(1, 2)), 0), 3);
    }
}
