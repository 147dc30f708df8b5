package io.cyxcloud.shardstore.protocol;

import io.netty.bootstrap.AbstractBootstrap;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.handler.codec.quic.EpollQuicUtils;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicChannelOption;
import io.netty.handler.codec.quic.QuicCodecBuilder;
import io.netty.handler.codec.quic.QuicTransportParameters;
import io.netty.handler.codec.quic.SegmentedDatagramPacketAllocator;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * QUIC settings shared by client and server. Sends use kernel segmentation offload (UDP_SEGMENT),
 * without which QUIC is too slow. Receives are batched but not coalesced, because UDP_GRO was ten
 * times slower.
 */
public final class QuicSetup {
    /** Initial flow control windows of a connection and of a stream. */
    private static final int CONNECTION_WINDOW_BYTES = 16 * 1024 * 1024;

    private static final int STREAM_WINDOW_BYTES = 2 * 1024 * 1024;

    /** Number of maximum-size datagrams that one system call can receive. */
    private static final int DATAGRAMS_PER_READ = 16;

    private static final int SOCKET_BUFFER_BYTES = 4 * 1024 * 1024;

    /** Delayed acknowledgements bring no benefit within a machine or datacenter. */
    private static final int ACK_DELAY_MS_MAX = 5;

    private static final int REASON_CHARS_MAX = 200;

    private QuicSetup() {}

    /** Configures a UDP socket. The kernel may grant smaller buffers than requested. */
    @SuppressWarnings("deprecation") // Netty has no other way to size a datagram socket's reads
    public static void configureSocket(Bootstrap socket, NetThreads threads) {
        AbstractBootstrap<?, ?> options = socket.channel(threads.datagramChannelType());
        options.option(ChannelOption.SO_RCVBUF, SOCKET_BUFFER_BYTES)
                .option(ChannelOption.SO_SNDBUF, SOCKET_BUFFER_BYTES)
                .option(
                        ChannelOption.RCVBUF_ALLOCATOR,
                        new FixedRecvByteBufAllocator(
                                DATAGRAMS_PER_READ * DatagramSizes.LOOPBACK_BYTES));
        if (Epoll.isAvailable()) {
            options.option(
                    EpollChannelOption.MAX_DATAGRAM_PAYLOAD_SIZE, DatagramSizes.LOOPBACK_BYTES);
        }
    }

    /** Configures flow control windows, datagram sizes and acknowledgement delay. */
    public static void configureTransport(QuicCodecBuilder<?> codec, int datagramBytes) {
        codec.initialMaxData(CONNECTION_WINDOW_BYTES)
                .initialMaxStreamDataBidirectionalLocal(STREAM_WINDOW_BYTES)
                .initialMaxStreamDataBidirectionalRemote(STREAM_WINDOW_BYTES)
                .maxSendUdpPayloadSize(datagramBytes)
                .maxRecvUdpPayloadSize(datagramBytes)
                .maxAckDelay(ACK_DELAY_MS_MAX, TimeUnit.MILLISECONDS)
                .activeMigration(false);
    }

    /**
     * Returns an allocator that batches as many datagrams of this size as one system call can send.
     */
    public static SegmentedDatagramPacketAllocator segmentAllocator(int datagramBytes) {
        return Epoll.isAvailable()
                ? EpollQuicUtils.newSegmentedAllocator(DatagramSizes.segments(datagramBytes))
                : SegmentedDatagramPacketAllocator.NONE;
    }

    /** Adapts segmentation after the handshake if the peer's datagram size is smaller. */
    public static void adjustSegmentsToPeer(QuicChannel quic, int datagramBytes) {
        QuicTransportParameters peer = quic.peerTransportParameters();
        if (peer != null && peer.maxUdpPayloadSize() < datagramBytes) {
            quic.config()
                    .setOption(
                            QuicChannelOption.SEGMENTED_DATAGRAM_PACKET_ALLOCATOR,
                            segmentAllocator((int) peer.maxUdpPayloadSize()));
        }
    }

    /** Closes a connection and sends the reason to the peer. */
    public static void close(QuicChannel quic, ShardFailure failure, String message) {
        String reason = message.substring(0, Math.min(message.length(), REASON_CHARS_MAX));
        var _ =
                quic.close(
                        true,
                        failure.code(),
                        Unpooled.copiedBuffer(reason, StandardCharsets.UTF_8));
    }
}
