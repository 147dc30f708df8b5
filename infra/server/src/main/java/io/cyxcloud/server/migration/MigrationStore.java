package io.cyxcloud.server.migration;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.identity.EncryptedSecret;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.query.BucketReply;
import io.cyxcloud.events.query.MetadataQuery.FindBuckets;
import io.cyxcloud.events.state.BucketRow;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.keys.SecretCipher;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.migration.core.Migration;
import io.cyxcloud.server.migration.core.MigrationState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;

/**
 * Keeps each bucket's latest migration as one of its settings, so that it is in the log and the
 * checkpoints, and ends with the bucket. Blocking and thread-safe.
 */
public final class MigrationStore {
    private static final String ALL = "migration";
    private static final String RUNNING = "migration:running";
    private static final int ATTEMPTS_MAX = 10;

    private final Metadata metadata;
    private final SecretCipher secrets;

    public MigrationStore(Metadata metadata, SecretCipher secrets) {
        this.metadata = metadata;
        this.secrets = secrets;
    }

    /** Returns a sorted page of the buckets that have a migration. */
    public List<String> buckets(String after, int countMax) {
        return find(ALL, after, countMax);
    }

    List<String> running() {
        return find(RUNNING, "", FindBuckets.COUNT_MAX);
    }

    private List<String> find(String indexKey, String after, int countMax) {
        return metadata
                .bucketPages(new FindBuckets("", after, null, countMax, indexKey))
                .findFirst()
                .orElse(List.of())
                .stream()
                .map(BucketRow::name)
                .toList();
    }

    public Optional<Migration> read(String bucket) {
        return metadata.setting(bucket, BucketSetting.MIGRATION)
                .map(row -> parse(row.document().toArray(), Migration.class));
    }

    /**
     * Changes a bucket's migration atomically. The function may be called several times.
     *
     * @return the new state; empty if the function returned none, or there is no such bucket
     */
    public Optional<Migration> update(String bucket, UnaryOperator<Optional<Migration>> change) {
        String detail = "";
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            BucketRow row = metadata.bucket(bucket).orElse(null);
            Migration next = row == null ? null : change.apply(read(bucket)).orElse(null);
            if (row == null || next == null) {
                return Optional.empty();
            }
            var command =
                    new BucketCommand.ConfigureBucket(
                            new CommandId(UUID.randomUUID()),
                            bucket,
                            BucketSetting.MIGRATION,
                            Bytes.copyOf(json(next).getBytes(StandardCharsets.UTF_8)),
                            System.currentTimeMillis(),
                            row.bucket(),
                            row.lastCommand(),
                            next.state() == MigrationState.RUNNING
                                    ? List.of(ALL, RUNNING)
                                    : List.of(ALL));
            if (!(metadata.execute(command) instanceof BucketReply.BucketRejected rejected)) {
                return Optional.of(next);
            }
            detail = rejected.detail();
        }
        throw new OperatorException(
                "cannot update the migration of %s: %s".formatted(bucket, detail));
    }

    /** Returns the value of {@link Migration#encryptedSource}. It is bound to the bucket. */
    public String encrypt(String bucket, MigrationSource source) {
        EncryptedSecret secret = secrets.encrypt(ALL + " " + bucket, json(source));
        WrappedKey key = secret.key();
        return String.join(
                " ",
                secret.ciphertext().toHex(),
                key.wrapped().toHex(),
                key.noncePrefix().toHex(),
                key.kekId());
    }

    MigrationSource decrypt(String bucket, String encrypted) {
        String[] parts = encrypted.split(" ", 4);
        var secret =
                new EncryptedSecret(
                        new WrappedKey(parts[3], Bytes.ofHex(parts[1]), Bytes.ofHex(parts[2])),
                        Bytes.ofHex(parts[0]));
        return parse(
                secrets.decrypt(ALL + " " + bucket, secret).getBytes(StandardCharsets.UTF_8),
                MigrationSource.class);
    }

    private static String json(Record value) {
        return Json.MAPPER.valueToTree(value).toString();
    }

    private static <T> T parse(byte[] json, Class<T> type) {
        try {
            return Json.MAPPER.readValue(json, type);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
