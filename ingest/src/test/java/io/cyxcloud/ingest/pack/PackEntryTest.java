package io.cyxcloud.ingest.pack;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.PackLabel;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.WrappedKey;
import io.netty.buffer.Unpooled;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PackEntryTest {
    private static final AvroCodec<PackLabel> LABEL = AvroCodec.strict(PackLabel.class);

    @Test
    void theSizeCoversTheEncodedLabelInAnyScript() {
        Bytes salt = Bytes.copyOf(new byte[16]);
        for (int codePoint : new int[] {'a', 0xE9, 0x6F22, 0x1F600}) {
            for (int length : new int[] {0, 1, 256, 10_000}) {
                String text = Character.toString(codePoint).repeat(length);
                Map<String, String> map = new HashMap<>();
                for (int i = 0; i < 100; i++) {
                    map.put(i + text, text);
                }
                var key =
                        new WrappedKey(
                                text, Bytes.copyOf(new byte[600]), Bytes.copyOf(new byte[8]));
                assertCovered(new PackLabel(null, key, 1, Long.MAX_VALUE));
                for (Encryption encryption :
                        List.of(
                                new Encryption.CustomerKeyEncryption(salt, salt),
                                new Encryption.KmsEncryption(text, text, true))) {
                    var origin =
                            StreamOrigin.of(
                                    text,
                                    text,
                                    ObjectAttributes.DEFAULT
                                            .withMetadata(Map.of(), Map.of(text, text))
                                            .withTags(map)
                                            .withEncryption(encryption));
                    assertCovered(new PackLabel(origin, key, 1, Long.MAX_VALUE));
                }
            }
        }
    }

    private static void assertCovered(PackLabel label) {
        int ciphertextBytes = EntryCipher.encryptedBytes(label.lengthBytes());
        int actualBytes = ciphertextBytes + LABEL.encode(label).length;
        PackEntry entry = new PackEntry(label, Unpooled.wrappedBuffer(new byte[ciphertextBytes]));
        assertThat(entry.sizeBytes()).isBetween(actualBytes, 2 * actualBytes);
    }
}
