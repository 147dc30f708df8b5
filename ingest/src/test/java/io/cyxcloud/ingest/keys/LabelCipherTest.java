package io.cyxcloud.ingest.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.object.EncryptedLabel;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.ingest.crypto.EncryptedSegment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LabelCipherTest {
    @Test
    void tellsANewerLabelFromADamagedOne(@TempDir Path directory) throws Exception {
        var keys = FileKeyProvider.open(directory.resolve("key"));
        var stream = new StreamId(new UUID(1, 2));
        var newer =
                EncryptedSegment.encrypt(
                        keys,
                        ("cyx-label " + stream).getBytes(StandardCharsets.US_ASCII),
                        new byte[] {0, 0, 0, 0, 7});
        byte[] label =
                AvroCodec.strict(EncryptedLabel.class)
                        .encode(new EncryptedLabel(newer.key(), newer.ciphertext()));
        assertThatThrownBy(() -> new LabelCipher(keys).decrypt(stream, label))
                .hasMessageContaining("newer version");
        label[label.length - 1]++;
        assertThat(new LabelCipher(keys).decrypt(stream, label)).isEmpty();
    }
}
