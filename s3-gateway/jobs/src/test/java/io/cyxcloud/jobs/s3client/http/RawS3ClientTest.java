package io.cyxcloud.jobs.s3client.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.s3.auth.core.RequestSigner;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.InterruptedIOException;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class RawS3ClientTest {
    private static final byte[] RESPONSE =
            "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok".getBytes(UTF_8);
    private static final S3Request GET = S3Request.of("GET", "bucket", "key");

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void closingAResponseEndsItsConnectionOnlyIfTheBodyIsStillArriving() throws Exception {
        var signer = new RequestSigner("key", "secret", null, "us-east-1", "s3");
        try (var threads = Executors.newVirtualThreadPerTaskExecutor();
                var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var client =
                        RawS3Client.ofGateway(
                                URI.create("http://127.0.0.1:" + server.getLocalPort()),
                                signer,
                                null)) {
            var unread = threads.submit(() -> client.open(GET));
            try (Socket connection = server.accept()) {
                var requests =
                        new BufferedReader(
                                new InputStreamReader(connection.getInputStream(), UTF_8));
                awaitRequest(requests);
                connection.getOutputStream().write(RESPONSE);
                ResponseStream first = unread.get();
                var next = threads.submit(() -> client.read(GET));
                awaitRequest(requests);
                first.close();
                connection.getOutputStream().write(RESPONSE);
                assertThat(next.get()).asString(UTF_8).isEqualTo("ok");

                var partial = threads.submit(() -> client.open(GET));
                awaitRequest(requests);
                connection.getOutputStream().write(RESPONSE, 0, RESPONSE.length - 1);
                partial.get().close();
                assertThat(requests.readLine()).isNull();
            }
        }
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void anInterruptedJobWaitsForTheResponseToItsWrite() throws Exception {
        var signer = new RequestSigner("key", "secret", null, "us-east-1", "s3");
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var client =
                        RawS3Client.ofGateway(
                                        URI.create("http://127.0.0.1:" + server.getLocalPort()),
                                        signer,
                                        null)
                                .fencedBy(() -> {})) {
            var delete =
                    new FutureTask<>(() -> client.call(S3Request.of("DELETE", "bucket", "key")));
            Thread job = Thread.startVirtualThread(delete);
            try (Socket connection = server.accept()) {
                awaitRequest(
                        new BufferedReader(
                                new InputStreamReader(connection.getInputStream(), UTF_8)));
                job.interrupt();
                // The wait before the interrupt has a timeout.
                await().until(() -> job.getState() == Thread.State.WAITING || !job.isAlive());
                assertThat(delete).isNotDone();

                connection.getOutputStream().write(RESPONSE);
                assertThatThrownBy(delete::get).hasCauseInstanceOf(InterruptedIOException.class);
            }
        }
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void reportsTheErrorOfAServerThatClosesDuringAnUpload(@TempDir Path directory)
            throws Exception {
        var signer = new RequestSigner("key", "secret", null, "us-east-1", "s3");
        String error = "<Error><Code>SlowDown</Code><Message>too few disks</Message></Error>";
        Path body = Files.write(directory.resolve("body"), new byte[1 << 20]);
        CountDownLatch closed = new CountDownLatch(1);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor();
                var file = FileChannel.open(body);
                var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var client =
                        RawS3Client.ofGateway(
                                URI.create("http://127.0.0.1:" + server.getLocalPort()),
                                signer,
                                null)) {
            // The sender is busy from its second piece until the connection has ended.
            AtomicInteger pieces = new AtomicInteger();
            RawS3Client.Meter busy =
                    _ -> {
                        if (pieces.incrementAndGet() > 2) {
                            await().until(() -> closed.getCount() == 0);
                        }
                    };
            S3Request put = S3Request.of("PUT", "bucket", "key");
            var upload = threads.submit(() -> client.upload(put, file, 1 << 20, busy));
            try (Socket connection = server.accept()) {
                var request =
                        new BufferedReader(
                                new InputStreamReader(connection.getInputStream(), UTF_8));
                awaitRequest(request);
                String head = "HTTP/1.1 503 No\r\ncontent-length: " + error.length() + "\r\n\r\n";
                connection.getOutputStream().write((head + error).getBytes(UTF_8));
                connection.shutdownOutput();
                var _ = request.transferTo(Writer.nullWriter());
            }
            closed.countDown();
            assertThatThrownBy(upload::get).hasMessageContaining("too few disks");
        }
    }

    private static void awaitRequest(BufferedReader requests) {
        assertThat(requests.lines().anyMatch(String::isEmpty)).as("a whole request").isTrue();
    }
}
