package io.cyxcloud.perf.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PayloadTest {
    private static ByteBuffer body(Payload payload, long index) {
        ByteBuffer body = ByteBuffer.allocate(payload.sizeBytes());
        for (ByteBuffer piece : payload.body(index)) {
            body.put(piece);
        }
        assertThat(body.hasRemaining()).isFalse();
        return body.flip();
    }

    private static boolean passes(BodyCheck check, ByteBuffer body) {
        for (int offset = 0; offset < body.limit(); offset += 1_000) {
            check.accept(body.slice(offset, Math.min(1_000, body.limit() - offset)));
        }
        return check.passes();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 31, 32, 33, 4_096, Payload.BLOCK_BYTES_MAX + 5_000})
    void theCheckAcceptsOnlyTheStoredBytes(int sizeBytes) {
        Payload payload = new Payload(sizeBytes, 7);
        ByteBuffer body = body(payload, 3);
        assertThat(passes(new BodyCheck(payload, 3, true), body)).isTrue();
        assertThat(passes(new BodyCheck(payload, 3, false), body.slice(0, sizeBytes - 1)))
                .isFalse();
        body.put(sizeBytes - 1, (byte) ~body.get(sizeBytes - 1));
        assertThat(passes(new BodyCheck(payload, 3, true), body)).isFalse();
        assertThat(passes(new BodyCheck(payload, 3, false), body))
                .isEqualTo(sizeBytes > Payload.PREFIX_BYTES);
    }
}
