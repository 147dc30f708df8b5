package io.cyxcloud.kafka.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import kafka.network.Processor;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.network.PlaintextChannelBuilder;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class BrokerConnectionsTest {
    @Test
    void kafkaKeepsAcceptedConnectionsInAThreadSafeQueue() throws NoSuchFieldException {
        assertThat(Processor.class.getDeclaredField(BrokerConnections.QUEUE_FIELD).getType())
                .isAssignableTo(BlockingQueue.class);
    }

    @Test
    @Timeout(60)
    void aClientSeesTheEndAlthoughNoThreadPollsTheSelector() throws IOException {
        var channels = new PlaintextChannelBuilder(new ListenerName("CLIENT"));
        channels.configure(Map.of());
        try (var metrics = new Metrics();
                var selector =
                        new Selector(-1, metrics, Time.SYSTEM, "test", channels, new LogContext());
                var listener =
                        ServerSocketChannel.open()
                                .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                var client = SocketChannel.open(listener.getLocalAddress())) {
            SocketChannel accepted = listener.accept();
            accepted.configureBlocking(false);
            selector.register("client", accepted);

            BrokerConnections.end(selector);

            assertThat(client.read(ByteBuffer.allocate(1))).isEqualTo(-1);
        }
    }
}
