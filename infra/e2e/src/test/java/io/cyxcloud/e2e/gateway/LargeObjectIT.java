package io.cyxcloud.e2e.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.server.roles.RoleKind;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.CommandProcess;
import io.cyxcloud.testkit.cluster.SeparateRoles;
import io.cyxcloud.testkit.cluster.SeparateRoles.Layout;
import io.cyxcloud.testkit.cluster.TestCluster;
import io.cyxcloud.testkit.cluster.TestPorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.S3AsyncClient;

/**
 * Writes and reads 5 GiB, the maximum size of a PUT, through a gateway with less than 512 MiB each
 * of heap and direct memory.
 */
@Tag("faults")
@Tag("long")
class LargeObjectIT {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final long SIZE = Long.getLong("large.mib", 5_120L) << 20;

    @Test
    void gibibytesPassThroughBoundedMemory(@TempDir Path directory) throws Exception {
        int port = TestPorts.next();
        try (TestCluster cluster =
                        SeparateRoles.start(
                                directory.resolve("data"),
                                Layout.ofRunning(6, 3),
                                "disk.capacity=8GiB");
                CommandProcess gateway = gateway(cluster, port, directory);
                S3AsyncClient s3 = cluster.client(URI.create("http://127.0.0.1:" + port));
                ExecutorService reader = Executors.newSingleThreadExecutor()) {
            await().atMost(START_TIMEOUT).until(() -> TestCluster.isListening(port));
            s3.createBucket(b -> b.bucket("large")).join();
            var sent = new CheckedInputStream(new Pattern(SIZE), new CRC32C());
            s3.putObject(
                            b ->
                                    b.bucket("large")
                                            .key("object")
                                            .storageClass("COMPACT")
                                            .contentLength(SIZE),
                            AsyncRequestBody.fromInputStream(sent, SIZE, reader))
                    .join();
            assertThat(s3.headObject(b -> b.bucket("large").key("object")).join().contentLength())
                    .isEqualTo(SIZE);
            var received =
                    new CheckedInputStream(
                            s3.getObject(
                                            b -> b.bucket("large").key("object"),
                                            AsyncResponseTransformer.toBlockingInputStream())
                                    .join(),
                            new CRC32C());
            byte[] buffer = new byte[1 << 20];
            long length = 0;
            for (int n = received.read(buffer); n >= 0; n = received.read(buffer)) {
                length += n;
            }
            assertThat(length).isEqualTo(SIZE);
            assertThat(received.getChecksum().getValue()).isEqualTo(sent.getChecksum().getValue());
            assertThat(gateway.isAlive()).as("the gateway exits if it runs out of memory").isTrue();
        }
    }

    /** Starts a gateway in its own process with little memory. */
    private static CommandProcess gateway(TestCluster cluster, int port, Path directory)
            throws IOException {
        return CommandProcess.role(
                directory,
                "gateway",
                RoleKind.GATEWAY,
                cluster.configuration(PeerRole.GATEWAY).flags(List.of("gateway.port=" + port)),
                List.of("-Xmx384m", "-XX:MaxDirectMemorySize=384m"));
    }

    /** A cheap stream of bytes that differ from block to block. */
    private static final class Pattern extends InputStream {
        private final byte[] bytes = new byte[1 << 16];
        private final ByteBuffer block = ByteBuffer.wrap(bytes);
        private long remaining;

        Pattern(long size) {
            remaining = size;
            new Random(size).nextBytes(bytes);
        }

        @Override
        public int read() {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
        }

        @Override
        public int read(byte[] into, int offset, int length) {
            if (remaining == 0) {
                return -1;
            }
            if (!block.hasRemaining()) {
                block.clear().putLong(0, remaining);
            }
            int count = (int) Math.min(remaining, Math.min(length, block.remaining()));
            block.get(into, offset, count);
            remaining -= count;
            return count;
        }
    }
}
