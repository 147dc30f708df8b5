package io.cyxcloud.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.cli.status.StatusSocket.Output;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StatusSocketTest {
    private static final Duration PATIENT = Duration.ofMinutes(1);
    private static final Duration WAIT = Duration.ofSeconds(2);

    @Test
    void servesRequestsAfterAFailedOne(@TempDir Path directory) throws IOException {
        Path path = directory.resolve("s");
        Output large = new Output(1, "µ".repeat(1 << 19));
        StatusSocket.Source source =
                (json, _) -> {
                    if (json) {
                        throw new OperatorException("no broker responds");
                    }
                    return large;
                };
        try (var _ = StatusSocket.serve(path, source)) {
            assertThat(StatusSocket.request(path, true, WAIT, PATIENT)).isEmpty();
            assertThat(StatusSocket.request(path, false, WAIT, PATIENT)).contains(large);
        }
        assertThat(StatusSocket.request(path, false, WAIT, PATIENT)).isEmpty();
    }

    @Test
    void aDeletedSocketReturnsUnlessItIsClosed(@TempDir Path directory) throws IOException {
        Path path = directory.resolve("s");
        Output degraded = new Output(1, "");
        StatusSocket socket = StatusSocket.serve(path, (_, _) -> degraded);
        try (socket) {
            Files.delete(path);
            socket.listenIfMissing();
            assertThat(StatusSocket.request(path, true, WAIT, PATIENT)).contains(degraded);
        }
        socket.listenIfMissing();
        assertThat(path).doesNotExist();
    }

    @Test
    void aRequestDoesNotWaitForAnother(@TempDir Path directory) throws IOException {
        Path path = directory.resolve("s");
        CountDownLatch both = new CountDownLatch(2);
        StatusSocket.Source source =
                (_, _) -> {
                    both.countDown();
                    both.await();
                    return new Output(0, "");
                };
        try (var _ = StatusSocket.serve(path, source)) {
            var other =
                    CompletableFuture.supplyAsync(
                            () -> StatusSocket.request(path, true, WAIT, PATIENT));
            assertThat(StatusSocket.request(path, true, WAIT, PATIENT)).isPresent();
            assertThat(other.join()).isPresent();
        }
    }

    @Test
    void survivesAPausedAndThenKilledServer(@TempDir Path directory) throws IOException {
        Path path = directory.resolve("s");
        try (var paused = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            paused.bind(UnixDomainSocketAddress.of(path));
            assertThat(StatusSocket.request(path, true, WAIT, Duration.ofMillis(10))).isEmpty();
        }
        assertThat(StatusSocket.request(path, true, WAIT, PATIENT)).isEmpty();

        try (var _ = StatusSocket.serve(path, (json, wait) -> new Output(0, json + " " + wait))) {
            assertThat(StatusSocket.request(path, true, WAIT, PATIENT))
                    .contains(new Output(0, "true PT2S"));
        }
    }
}
