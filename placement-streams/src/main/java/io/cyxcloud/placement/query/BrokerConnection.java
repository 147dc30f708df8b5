package io.cyxcloud.placement.query;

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
 * A blocking connection to one broker with one request in flight. It reuses the framing, TLS and SASL of Kafka's clients but omits their queues, retries and metrics, which cost more than a small request. After any failure it must be closed. Deadlines are {@link System#nanoTime} values. Not thread-safe.
 */
final class BrokerConnection implements AutoCloseable {
    private static final String CLIENT_ID = "cyx-log-ends";

    /**
 * Enough for the end offsets of 30,000 partitions.
 */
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
 * @param address one of the broker's addresses
 */
    static BrokerConnection open(
            Node broker, InetAddress address, ChannelBuilder security, long untilNs)
            throws IOException {
        Selector selector = Selector.open();
        SocketChannel socket = null;
        try {
            socket = SocketChannel.open().setOption(StandardSocketOptions.TCP_NODELAY, true);
            socket.socket().connect(new InetSocketAddress(address, broker.port()), leftMs(untilNs));
            SelectionKey key =
                    socket.configureBlocking(false).register(selector, SelectionKey.OP_READ);
            return new BrokerConnection(
                    selector,
                    security.buildChannel(
                            broker.idString(),
                            key,
                            RESPONSE_BYTES_MAX,
                            MemoryPool.NONE,
                            new Unmetered()));
        } catch (IOException | RuntimeException e) {
            Utils.closeQuietly(socket, "socket");
            selector.close();
            throw e;
        }
    }

    /**
 * Sends a request and waits for its response.
 * @throws org.apache.kafka.common.KafkaException if authentication fails or the response is malformed
 */
    AbstractResponse exchange(AbstractRequest request, long untilNs) throws IOException {
        for (channel.prepare(); !channel.ready(); channel.prepare()) {
            await(untilNs);
        }
        RequestHeader header =
                new RequestHeader(request.apiKey(), request.version(), CLIENT_ID, requestCount++);
        channel.setSend(new NetworkSend(channel.id(), request.toSend(header)));
        for (channel.write(); channel.maybeCompleteSend() == null; channel.write()) {
            await(untilNs);
        }
        NetworkReceive response;
        do {
            await(untilNs);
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

    /**
 * Waits until the channel can make progress.
 */
    private void await(long untilNs) throws IOException {
        int leftMs = leftMs(untilNs);
        selector.selectedKeys().clear();
        if (channel.hasBytesBuffered()) { // TLS has already buffered data.
            selector.selectNow();
        } else {
            selector.select(leftMs);
        }
    }

    private static int leftMs(long untilNs) throws SocketTimeoutException {
        long leftMs = TimeUnit.NANOSECONDS.toMillis(untilNs - System.nanoTime());
        if (leftMs <= 0) {
            throw new SocketTimeoutException("the broker did not respond in time");
        }
        return Math.toIntExact(leftMs);
    }

    /**
 * Discards the channel metadata that Kafka's clients expose as metrics.
 */
    private static final class Unmetered implements ChannelMetadataRegistry {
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
