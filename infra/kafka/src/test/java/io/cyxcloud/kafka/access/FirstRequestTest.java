package io.cyxcloud.kafka.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.runtime.access.ClusterTls;
import io.cyxcloud.testkit.TestAuthority;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ByteBufferSend;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.network.NetworkSend;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.network.SslChannelBuilder;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower's first request is a fetch, which can arrive with the end of its TLS handshake. */
class FirstRequestTest {
    private static final String PEER = "peer";

    /** Enough for the follower to finish its handshake before the leader reads any of the end. */
    private static final int FOLLOWER_POLLS = 20;

    @Test
    void aBrokerAnswersItWithRecordsFromAFile(@TempDir Path directory) throws Exception {
        Map<String, Object> settings =
                new HashMap<>(
                        RoleAuthorizer.brokerProperties(
                                new TestAuthority(directory).issue("broker", "b1")));
        settings.remove("principal.builder.class");
        settings.put("ssl.engine.factory.class", ClusterTls.class);
        try (Metrics metrics = new Metrics();
                Selector leader = selector(ConnectionMode.SERVER, settings, metrics);
                Selector follower = selector(ConnectionMode.CLIENT, settings, metrics);
                ServerSocketChannel listener = ServerSocketChannel.open();
                FileRecords records = FileRecords.open(directory.resolve("log").toFile())) {
            records.append(
                    MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[9])));
            listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            follower.connect(PEER, (InetSocketAddress) listener.getLocalAddress(), -1, -1);
            SocketChannel accepted = listener.accept();
            accepted.configureBlocking(false);
            leader.register(PEER, accepted);
            until(() -> {
                leader.poll(0);
                for (int i = 0; i < FOLLOWER_POLLS; i++) {
                    follower.poll(0);
                }
                return follower.isChannelReady(PEER);
            });
            // Kafka sends the size and the request as one TLS record.
            ByteBuffer request = ByteBuffer.allocate(13).putInt(0, 9);
            follower.send(new NetworkSend(PEER, new ByteBufferSend(request)));
            until(() -> {
                follower.poll(0);
                return !follower.completedSends().isEmpty();
            });
            until(() -> {
                leader.poll(0);
                return !leader.completedReceives().isEmpty();
            });

            leader.send(new NetworkSend(PEER, records.toSend()));
            leader.poll(Duration.ofMinutes(1).toMillis());

            assertThat(leader.completedSends()).hasSize(1);
        }
    }

    private static Selector selector(
            ConnectionMode mode, Map<String, Object> settings, Metrics metrics) {
        SslChannelBuilder channels = new SslChannelBuilder(mode, null, false);
        channels.configure(settings);
        return new Selector(
                Selector.NO_IDLE_TIMEOUT_MS,
                metrics,
                Time.SYSTEM,
                mode.name(),
                channels,
                new LogContext());
    }

    private static void until(Callable<Boolean> step) {
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofMinutes(1))
                .until(step);
    }
}
