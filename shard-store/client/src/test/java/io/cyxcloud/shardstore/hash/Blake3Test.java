package io.cyxcloud.shardstore.hash;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Checks the official test vectors on heap and direct buffers, streaming and one-shot. */
class Blake3Test {
    private final JsonNode vectors = vectors();

    @Test
    void officialVectors() {
        for (JsonNode vector : vectors.get("cases")) {
            byte[] input = input(vector.get("input_len").asInt());
            ByteBuffer direct = ByteBuffer.allocateDirect(input.length).put(input).flip();
            String hash = vector.get("hash").asText();
            String digest = hash.substring(0, 2 * Blake3.DIGEST_BYTES);
            assertThat(Blake3.hash(input).toHex()).isEqualTo(digest);
            assertThat(Blake3.hash(direct).toHex()).isEqualTo(digest);
            assertThat(direct.remaining()).isEqualTo(input.length);
            Blake3 streaming = new Blake3();
            streaming.update(direct);
            assertThat(direct.hasRemaining()).isFalse();
            assertThat(streaming.digest().toHex()).isEqualTo(digest);
            MultiBlake3 scalar = new MultiBlake3(1, ScalarKernel::new);
            scalar.update(new MemorySegment[] {MemorySegment.ofArray(input)});
            assertThat(scalar.digests().getFirst().toHex()).isEqualTo(digest);
        }
    }

    static byte[] input(int length) {
        byte[] input = new byte[length];
        for (int i = 0; i < length; i++) {
            input[i] = (byte) (i % 251);
        }
        return input;
    }

    private static JsonNode vectors() {
        try (InputStream in = Blake3Test.class.getResourceAsStream("/vectors/blake3.json")) {
            return Json.MAPPER.readTree(Objects.requireNonNull(in));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
