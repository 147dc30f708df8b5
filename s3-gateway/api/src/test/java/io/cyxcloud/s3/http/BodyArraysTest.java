package io.cyxcloud.s3.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.testkit.Seeds;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.internal.buffer.BufferInternal;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class BodyArraysTest {
    private final Set<Object> arrays = Collections.newSetFromMap(new IdentityHashMap<>());
    private final ByteBuffer received = ByteBuffer.allocate(32 << 20);
    private final CountDownLatch ended = new CountDownLatch(1);

    @Test
    void aLargeBodyPassesThroughVertxInReusedArrays() throws Exception {
        byte[] body = new byte[received.capacity()];
        new Random(Seeds.next()).nextBytes(body);
        String head = "PUT / HTTP/1.1\r\nHost: h\r\nContent-Length: " + body.length + "\r\n\r\n";
        Vertx vertx = Vertx.vertx();
        try (Socket client = new Socket(InetAddress.getLoopbackAddress(), listen(vertx))) {
            client.getOutputStream().write(head.getBytes(US_ASCII));
            client.getOutputStream().write(body);
            ended.await();
        } finally {
            vertx.close().await();
        }

        assertThat(Arrays.equals(received.array(), body)).isTrue();
        assertThat(arrays.size()).isBetween(1, 64);
    }

    private int listen(Vertx vertx) {
        return vertx.createHttpServer(
                        new HttpServerOptions()
                                .setHttp2ClearTextEnabled(false)
                                .setMaxChunkSize(ServerLimits.BODY_BUFFER_BYTES_MAX))
                .connectionHandler(BodyArrays::addTo)
                .requestHandler(this::receive)
                .listen(0, InetAddress.getLoopbackAddress().getHostAddress())
                .await()
                .actualPort();
    }

    private void receive(HttpServerRequest request) {
        request.endHandler(_ -> ended.countDown());
        request.handler(buffer -> {
            ByteBuf piece = ((BufferInternal) buffer).getByteBuf();
            if (buffer.length() >= ServerLimits.BODY_BUFFER_BYTES_MAX / 2) {
                arrays.add(piece.array());
            }
            received.put(piece.nioBuffer());
            BodyArrays.recycle(piece);
        });
    }
}
