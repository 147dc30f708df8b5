package io.cyxcloud.placement.endoffsets;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ChannelMetadataRegistry;
import org.apache.kafka.common.network.CipherInformation;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.NetworkSend;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * A blocking connection to one broker with one request in flight. It reuses the framing, TLS and
 * SASL of Kafka's clients but omits their queues, retries and metrics, which cost more than a small
 * request. After any failure it must be closed. Deadlines are {@link System#nanoTime} values. Not
 * thread-safe.
 */
final class BrokerConnection implements AutoCloseable {
    private static final String CLIENT_ID = "cyx-log-ends";

    /** Enough for the end offsets of 30,000 partitions. */
    private static final int RESPONSE_BYTES_MAX = 1 << 20;

    private final Selector selector;
    private final KafkaChannel channel;
    private int requestCount;

    private BrokerConnection(Selector selector, KafkaChannel channel) {
        this.selector = selector;
        this.channel = channel;
    }

    /**
     * Opens the TCP connection. The TLS and SASL handshakes run with the first request.
     *
     * @param address one of the broker's addresses
     */
    static BrokerConnection open(
            Node broker, InetAddress address, ChannelBuilder security, long deadlineNs)
            throws IOException {
        Selector selector = Selector.open();
        SocketChannel socket = null;
        try {
            socket = SocketChannel.open().setOption(StandardSocketOptions.TCP_NODELAY, true);
            socket.socket()
                    .connect(
                            new InetSocketAddress(address, broker.port()), remainingMs(deadlineNs));
            SelectionKey key =
                    socket.configureBlocking(false).register(selector, SelectionKey.OP_READ);
            return new BrokerConnection(
                    selector,
                    security.buildChannel(
                            broker.idString(),
                            key,
                            RESPONSE_BYTES_MAX,
                            MemoryPool.NONE,
                            new NoOpMetadataRegistry()));
        } catch (IOException | RuntimeException e) {
            Utils.closeQuietly(socket, "socket");
            selector.close();
            throw e;
        }
    }

    /**
     * Sends a request and waits for its response.
     *
     * @throws org.apache.kafka.common.KafkaException if authentication fails or the response is
     *     malformed
     */
    AbstractResponse exchange(AbstractRequest request, long deadlineNs) throws IOException {
        for (channel.prepare(); !channel.ready(); channel.prepare()) {
            await(deadlineNs);
        }
        RequestHeader header =
                new RequestHeader(request.apiKey(), request.version(), CLIENT_ID, requestCount++);
        channel.setSend(new NetworkSend(channel.id(), request.toSend(header)));
        for (channel.write(); channel.maybeCompleteSend() == null; channel.write()) {
            await(deadlineNs);
        }
        NetworkReceive response;
        do {
            await(deadlineNs);
            channel.read();
            response = channel.maybeCompleteReceive();
        } while (response == null);
        return AbstractResponse.parseResponse(response.payload(), header);
    }

    @Override
    public void close() {
        Utils.closeQuietly(channel, "channel");
        Utils.closeQuietly(selector, "selector");
    }

    /** Waits until the channel can make progress. */
    private void await(long deadlineNs) throws IOException {
        int remainingMs = remainingMs(deadlineNs);
        selector.selectedKeys().clear();
        if (channel.hasBytesBuffered()) { // TLS has already buffered data.
            selector.selectNow();
        } else {
            selector.select(remainingMs);
        }
    }

    private static int remainingMs(long deadlineNs) throws SocketTimeoutException {
        long remainingMs = TimeUnit.NANOSECONDS.toMillis(deadlineNs - System.nanoTime());
        if (remainingMs <= 0) {
            throw new SocketTimeoutException("the broker did not respond in time");
        }
        return Math.toIntExact(remainingMs);
    }

    /** Discards the channel metadata that Kafka's clients expose as metrics. */
    private static final class NoOpMetadataRegistry implements ChannelMetadataRegistry {
        @Override
        public void registerCipherInformation(CipherInformation cipher) {}

        @Override
        public @Nullable CipherInformation cipherInformation() {
            return null;
        }

        @Override
        public void registerClientInformation(ClientInformation client) {}

        @Override
        public @Nullable ClientInformation clientInformation() {
            return null;
        }

        @Override
        public void close() {}
    }
}
