package io.cyxcloud.s3.identity;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.UnreadableRecordException;
import io.cyxcloud.events.identity.EncryptedSecret;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.keys.SecretCipher;
import io.cyxcloud.s3.protocol.core.S3Error;
import java.util.Base64;

/**
 * Encrypts session tokens in the same way as secrets in the event log, binding each to its access
 * key. Thread-safe.
 */
public final class SessionTokens {
    private static final AvroCodec<EncryptedSecret> CODEC =
            AvroCodec.forEvents(EncryptedSecret.class);

    /** Separates the two domains, so that a logged secret cannot pass as a token or vice versa. */
    private static final String SUBJECT = "session ";

    private final SecretCipher secrets;

    public SessionTokens(SecretCipher secrets) {
        this.secrets = secrets;
    }

    /** Returns the encrypted token in the form that clients send. */
    public String encrypt(String accessKey, SessionToken token) {
        try {
            String text = Json.MAPPER.writeValueAsString(token);
            return Base64.getUrlEncoder()
                    .withoutPadding()
                    .encodeToString(CODEC.encode(secrets.encrypt(SUBJECT + accessKey, text)));
        } catch (JsonProcessingException e) {
            // unreachable: the token holds only strings and numbers
            throw new IllegalStateException(e);
        }
    }

    /**
     * Decrypts a token that {@link #encrypt} produced for this access key.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception InvalidToken
     */
    public SessionToken decrypt(String accessKey, String token) {
        try {
            EncryptedSecret encrypted = CODEC.decode(Base64.getUrlDecoder().decode(token));
            return Json.MAPPER.readValue(
                    secrets.decrypt(SUBJECT + accessKey, encrypted), SessionToken.class);
        } catch (IllegalArgumentException
                | UnreadableRecordException
                | IngestException
                | JsonProcessingException e) {
            throw S3Error.INVALID_TOKEN.failure();
        }
    }
}
