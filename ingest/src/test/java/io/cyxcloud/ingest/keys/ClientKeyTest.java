package io.cyxcloud.ingest.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.object.Encryption.CustomerKeyEncryption;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.crypto.DataKey;
import io.cyxcloud.ingest.error.IngestException;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ClientKeyTest {
    private static ClientKey key(int fill) {
        byte[] key = new byte[ClientKey.KEY_BYTES];
        Arrays.fill(key, (byte) fill);
        return new ClientKey(key);
    }

    @Test
    void onlyWrappingKeyCanUnwrap() {
        try (DataKey data = DataKey.generate()) {
            WrappedKey wrapped = key(1).wrap(data);
            try (DataKey again = key(1).unwrap(wrapped)) {
                assertThat(again.getEncoded()).isEqualTo(data.getEncoded());
            }
            assertThatThrownBy(() -> key(2).unwrap(wrapped)).isInstanceOf(IngestException.class);
            assertThat(key(1).wrap(data).wrapped()).isNotEqualTo(wrapped.wrapped());
        }
    }

    @Test
    void fingerprintIdentifiesKeyWithoutRevealingIt() {
        CustomerKeyEncryption fingerprint = key(1).fingerprint();
        assertThat(key(1).matches(fingerprint)).isTrue();
        assertThat(key(2).matches(fingerprint)).isFalse();
        assertThat(key(1).fingerprint()).isNotEqualTo(fingerprint);
        assertThat(key(1)).hasToString("ClientKey");
    }
}
