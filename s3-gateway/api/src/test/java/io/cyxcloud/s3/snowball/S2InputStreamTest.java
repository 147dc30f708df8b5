package io.cyxcloud.s3.snowball;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class S2InputStreamTest {
    /** From Go's S2 writer with minio-go's options. It has short and long repeats. */
    static final byte[] STREAM =
            Base64.getDecoder()
                    .decode(
                            "/wYAAFMyc1R3TwA+AAB38Vczot0IGGFiY2RlZmc2BwAALTIOAG4VABEHFQBuUqgAEQcZANYJ7vcKGQC3CbF/HQDkFwEYLWJjZGVmZw==");

    private static final String TEXT =
            Stream.of(3, 2, 20, 400, 20_000)
                    .map(count -> "abcdefg".repeat(count) + "-bcdefg")
                    .collect(Collectors.joining());

    private static String decode(byte[] stream) throws IOException {
        return new String(
                new S2InputStream(new ByteArrayInputStream(stream), _ -> {}).readAllBytes(),
                ISO_8859_1);
    }

    @Test
    void decodesWhatGoWrites() throws IOException {
        assertThat(decode(STREAM)).isEqualTo(TEXT);
    }

    @Test
    void rejectsADamagedOrTruncatedChunk() {
        for (int i = 11; i < STREAM.length; i++) { // after the identifier and the chunk's type
            byte[] damaged = STREAM.clone();
            damaged[i] ^= 0x40;
            byte[] truncated = Arrays.copyOf(STREAM, i);
            assertThatThrownBy(() -> decode(damaged)).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> decode(truncated)).isInstanceOf(IOException.class);
        }
    }
}
