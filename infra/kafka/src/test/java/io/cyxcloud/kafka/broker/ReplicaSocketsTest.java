package io.cyxcloud.kafka.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class ReplicaSocketsTest {
    @Test
    void aSuccessorGetsAPortOnlyAfterItIsClosed() throws Exception {
        try (var acceptor = Selector.open();
                var successor = new ReplicaSockets()) {
            InetSocketAddress address;
            try (var hung = new ReplicaSockets()) {
                var any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
                var socket = hung.openServerSocket("log", any, 1, -1);
                socket.register(acceptor, SelectionKey.OP_ACCEPT);
                address = (InetSocketAddress) socket.getLocalAddress();
                assertThatThrownBy(() -> successor.openServerSocket("log", address, 1, -1))
                        .hasCauseInstanceOf(BindException.class);
            }

            var bound = new FutureTask<>(() -> successor.openServerSocket("log", address, 1, -1));
            Thread binder = Thread.ofPlatform().start(bound);
            await().pollInterval(Duration.ofMillis(1))
                    .until(() -> bound.isDone() || binder.getState() == Thread.State.TIMED_WAITING);
            acceptor.selectNow();
            assertThat(bound.get().getLocalAddress()).isEqualTo(address);
        }
    }
}
