package io.cyxcloud.admin.minio;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.testkit.FuzzTarget;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PayloadCipherTest {
    /** Both were encrypted in Python: by minio-py with AES, and by PyCryptodome with ChaCha20. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "tNV8IsopUhWSPn5/c2s45rIABw77V6w5UA1MIxgpccIAxpW5IaDx7TZc4v7pKmL/Da9M6u9Sz+/bb533gpk=",
                "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAABAAAAAAAAAABcAQ39TEF1DWflZgc7z066FhgReKA="
            })
    void readsOtherImplementations(String encoded) throws Exception {
        byte[] message = Base64.getDecoder().decode(encoded);
        assertThat(PayloadCipher.of("secret", message).decrypt(message))
                .asString()
                .isEqualTo("hello");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 16_384, 16_385, 40_000})
    void rejectsAnotherSecretAndAMissingEnd(int sizeBytes) throws Exception {
        byte[] message =
                PayloadCipher.create("secret", PayloadCipher.PBKDF2_AES)
                        .encrypt(new byte[sizeBytes]);
        assertThat(PayloadCipher.of("secret", message).decrypt(message)).hasSize(sizeBytes);
        assertThatThrownBy(() -> PayloadCipher.of("other", message).decrypt(message))
                .isInstanceOf(AdminException.class);
        for (int missingBytes : List.of(5, 17)) {
            byte[] cut = Arrays.copyOf(message, message.length - missingBytes);
            assertThatThrownBy(() -> PayloadCipher.of("secret", cut).decrypt(cut))
                    .isInstanceOf(AdminException.class);
        }
    }

    /** An input is an admin request's JSON, which is encrypted first, or its ciphertext. */
    static FuzzTarget adminBodies() throws InterruptedException {
        PayloadCipher cipher = PayloadCipher.create("secret", PayloadCipher.PBKDF2_AES);
        List<byte[]> seeds =
                FuzzTarget.bytes("{\"status\":\"on\",\"members\":[\"a\"],\"other\":null}");
        return new FuzzTarget(
                16,
                seeds,
                List.of(AdminException.class),
                input -> {
                    byte[] message =
                            input.length > 56 && input[0] != '{' ? input : cipher.encrypt(input);
                    JsonNode json = MinioCall.parse(cipher.decrypt(message), "status|members");
                    var _ = MinioCall.isDisabled(MinioCall.text(json, "status"));
                    var _ = MinioCall.texts(json, "members");
                });
    }

    @Test
    void fuzzTargetAcceptsItsSeeds() throws Exception {
        adminBodies().checkSeeds();
    }
}
