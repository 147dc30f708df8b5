package io.cyxcloud.ingest.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.identity.AccessKeyStatus;
import io.cyxcloud.events.identity.EncryptedSecret;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityCommand.CreateAccessKey;
import io.cyxcloud.events.identity.KeyLimits;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.ingest.error.IngestException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretCipherTest {
    private static final String ACCESS_KEY = "CYXAAAAAAAAAAAAAAAAA";
    private static final String SECRET = "a/secret+that-must-not-be-seen";

    @TempDir private Path directory;
    private SecretCipher cipher;

    @BeforeEach
    void open() throws IOException {
        cipher = new SecretCipher(FileKeyProvider.open(directory.resolve("master.key")));
    }

    @Test
    void secretDecryptsOnlyForItsAccessKey() {
        EncryptedSecret encrypted = cipher.encrypt(ACCESS_KEY, SECRET);
        assertThat(cipher.decrypt(ACCESS_KEY, encrypted)).isEqualTo(SECRET);
        assertThat(cipher.encrypt(ACCESS_KEY, SECRET)).isNotEqualTo(encrypted);
        assertThatThrownBy(() -> cipher.decrypt("CYXBBBBBBBBBBBBBBBBB", encrypted))
                .isInstanceOf(IngestException.class)
                .hasMessageContaining("does not match");
    }

    @Test
    void damageAndAnotherMasterKeyAreTypedErrors() throws IOException {
        EncryptedSecret encrypted = cipher.encrypt(ACCESS_KEY, SECRET);
        byte[] bytes = encrypted.ciphertext().toArray();
        bytes[3] ^= 1;
        EncryptedSecret damaged = new EncryptedSecret(encrypted.key(), Bytes.copyOf(bytes));
        assertThatThrownBy(() -> cipher.decrypt(ACCESS_KEY, damaged))
                .isInstanceOf(IngestException.class);
        assertThatThrownBy(() ->
                        cipher.decrypt(
                                ACCESS_KEY, new EncryptedSecret(encrypted.key(), Bytes.EMPTY)))
                .isInstanceOf(IngestException.class);
        SecretCipher other = new SecretCipher(FileKeyProvider.open(directory.resolve("other.key")));
        assertThatThrownBy(() -> other.decrypt(ACCESS_KEY, encrypted))
                .isInstanceOf(IngestException.class)
                .hasMessageContaining("is wrapped with");
    }

    @Test
    void recordAndToStringDoNotRevealSecret() {
        CreateAccessKey command =
                new CreateAccessKey(
                        new CommandId(UUID.randomUUID()),
                        "alice",
                        ACCESS_KEY,
                        cipher.encrypt(ACCESS_KEY, SECRET),
                        AccessKeyStatus.ACTIVE,
                        KeyLimits.NONE,
                        1);
        assertThat(command.toString()).contains(ACCESS_KEY).doesNotContain(SECRET);
        byte[] record = AvroCodec.forEvents(IdentityCommand.class).encode(command);
        assertThat(new String(record, StandardCharsets.ISO_8859_1))
                .contains(ACCESS_KEY)
                .doesNotContain(SECRET);
    }
}
