package io.cyxcloud.server.migration;

import io.cyxcloud.events.identity.EncryptedSecret;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.ingest.keys.SecretCipher;
import io.cyxcloud.s3.auth.core.RequestSigner;
import io.cyxcloud.server.admin.api.Secret;
import io.cyxcloud.server.background.SettingStore;
import io.cyxcloud.server.config.sections.ConsoleSection;
import io.cyxcloud.server.s3client.http.RawS3Client;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Another S3 store: the source of a migration, or the target of a replication.
 *
 * @param endpoint a URL without a path
 * @param authorities the PEM certificates to trust; null for the JVM's
 */
public record RemoteStore(
        String endpoint,
        String region,
        String accessKey,
        @Secret String secret,
        @Secret @Nullable String sessionToken,
        @Nullable String authorities) {
    public RemoteStore {
        // The URL goes into audit events and messages.
        if (endpoint.contains("@")) {
            throw new IllegalArgumentException("the endpoint must not contain credentials");
        }
        endpoint = ConsoleSection.origin("the endpoint", endpoint).toString();
    }

    /** Opens a client. The caller must close it. */
    public RawS3Client open() {
        return RawS3Client.of(
                URI.create(endpoint),
                new RequestSigner(accessKey, secret, sessionToken, region, "s3"),
                authorities);
    }

    /** Returns this record as a text that is safe to store. It is bound to a use and a bucket. */
    public String encrypt(SecretCipher secrets, String subject) {
        return text(secrets.encrypt(subject, SettingStore.json(this)));
    }

    /** Reverses {@link #encrypt}. */
    public static RemoteStore decrypt(SecretCipher secrets, String subject, String text) {
        return SettingStore.parse(
                secrets.decrypt(subject, parse(text)).getBytes(StandardCharsets.UTF_8),
                RemoteStore.class);
    }

    /** Returns the id of the key version that an encrypted text needs. */
    public static String kekId(String text) {
        return parse(text).key().kekId();
    }

    /** Returns an encrypted text under the current version of its key. */
    public static String rewrap(KeyRing keys, String text) {
        EncryptedSecret old = parse(text);
        return text(new EncryptedSecret(keys.rewrap(old.key()), old.ciphertext()));
    }

    private static String text(EncryptedSecret encrypted) {
        WrappedKey key = encrypted.key();
        return String.join(
                " ",
                encrypted.ciphertext().toHex(),
                key.wrapped().toHex(),
                key.noncePrefix().toHex(),
                key.kekId());
    }

    private static EncryptedSecret parse(String text) {
        String[] parts = text.split(" ", 4);
        return new EncryptedSecret(
                new WrappedKey(parts[3], Bytes.ofHex(parts[1]), Bytes.ofHex(parts[2])),
                Bytes.ofHex(parts[0]));
    }

    /** Omits the credentials. */
    @Override
    public String toString() {
        return endpoint;
    }
}
