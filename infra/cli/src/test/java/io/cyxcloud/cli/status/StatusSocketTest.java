package io.cyxcloud.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.cli.status.StatusSocket.Output;
import io.cyxcloud.server.error.OperatorException;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StatusSocketTest {
    private static final Duration PATIENT = Duration.ofMinutes(1);

    @Test
    void servesRequestsAfterAFailedOne(@TempDir Path directory) throws IOException {
        Path path = directory.resolve("s");
        Output large = new Output(1, "µ".repeat(1 << 19));
        StatusSocket.Source source =
                json -> {
                    if (json) {
                        throw new OperatorException("no broker responds");
                    }
                    return large;
                };
        try (var _ = StatusSocket.serve(path, source)) {
            assertThat(StatusSocket.request(path, true, PATIENT)).isEmpty();
            assertThat(StatusSocket.request(path, false, PATIENT)).contains(large);
        }
        assertThat(StatusSocket.request(path, false, PATIENT)).isEmpty();
    }

    @Test
    void aRequestDoesNotWaitForAnother(@TempDir Path directory) throws IOException {
        Path path = directory.resolve("s");
        CountDownLatch both = new CountDownLatch(2);
        StatusSocket.Source source =
                _ -> {
                    both.countDown();
                    both.await();
                    return new Output(0, "");
                };
        try (var _ = StatusSocket.serve(path, source)) {
            var other =
                    CompletableFuture.supplyAsync(() -> StatusSocket.request(path, true, PATIENT));
            assertThat(StatusSocket.request(path, true, PATIENT)).isPresent();
            assertThat(other.join()).isPresent();
        }
    }

    @Test
    void survivesAPausedAndThenKilledServer(@TempDir Path directory) throws IOException {
        Path path = directory.resolve("s");
        try (var paused = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            paused.bind(UnixDomainSocketAddress.of(path));
            assertThat(StatusSocket.request(path, true, Duration.ofMillis(10))).isEmpty();
        }
        assertThat(StatusSocket.request(path, true, PATIENT)).isEmpty();

        try (var _ = StatusSocket.serve(path, json -> new Output(0, "json: " + json))) {
            assertThat(StatusSocket.request(path, true, PATIENT))
                    .contains(new Output(0, "json: true"));
        }
    }
}
