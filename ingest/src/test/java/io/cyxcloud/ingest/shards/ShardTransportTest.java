package io.cyxcloud.ingest.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ShardTransportTest {
    private final CompletableFuture<ByteBuf> request = new CompletableFuture<>();
    private final CompletableFuture<ByteBuf> read = ShardTransport.cancellable(request);
    private final ByteBuf bytes = Unpooled.buffer(1);

    @Test
    void theCallerOwnsTheBytes() {
        request.complete(bytes);
        assertThat(read.resultNow().refCnt()).isOne();
    }

    @Test
    void bytesThatArriveAfterACancellationAreReleased() {
        read.cancel(false);
        request.complete(bytes);
        assertThat(bytes.refCnt()).isZero();
    }
}
