package io.cyxcloud.server.migration;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.query.ListQuery;
import io.cyxcloud.events.state.BucketRow;
import io.cyxcloud.ingest.keys.SecretCipher;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.server.background.SettingStore;
import io.cyxcloud.server.background.core.JobState;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.migration.core.Migration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Keeps each bucket's latest migration as one of its settings. Blocking and thread-safe. */
public final class MigrationStore {
    /** The index key of the buckets that have a migration. */
    public static final String ALL = "migration";

    private static final String RUNNING = "migration:running";

    private final SettingStore<Migration> settings;
    private final SecretCipher secrets;

    public MigrationStore(Metadata metadata, SecretCipher secrets) {
        this.settings = settings(metadata);
        this.secrets = secrets;
    }

    public static SettingStore<Migration> settings(Metadata metadata) {
        return new SettingStore<>(
                metadata,
                BucketSetting.MIGRATION,
                Migration.class,
                one -> one.state() == JobState.RUNNING ? List.of(ALL, RUNNING) : List.of(ALL));
    }

    /** Returns a bucket's migration if the bucket reads through to its source. */
    static Optional<Migration> attached(Metadata metadata, String bucket) {
        return settings(metadata).read(bucket).filter(Migration::readThrough);
    }

    /** Throws {@link OperatorException} if some of the bucket's objects may be only at a source. */
    public static void requireDetached(Metadata metadata, String bucket) {
        if (attached(metadata, bucket).isPresent()) {
            throw new OperatorException(
                    "%s reads through to the source of its migration; run 'cyxcloud migrate detach' first"
                            .formatted(bucket));
        }
    }

    /** Returns a sorted page of the buckets that have a migration. */
    public List<String> buckets(String after, int countMax) {
        return settings.buckets(ALL, after).limit(countMax).map(BucketRow::name).toList();
    }

    List<String> running() {
        return settings.buckets(RUNNING, "").map(BucketRow::name).toList();
    }

    public Optional<Migration> read(String bucket) {
        return settings.read(bucket);
    }

    /** See {@link SettingStore#update}. */
    public Optional<Migration> update(String bucket, UnaryOperator<Optional<Migration>> change) {
        return settings.update(bucket, change);
    }

    /** Returns a test for the keys that clients have changed during a read-through. */
    public Predicate<String> claims(String bucket) {
        Metadata metadata = settings.metadata();
        BucketRow row = metadata.bucket(bucket).orElse(null);
        return row == null
                        || (attached(metadata, bucket).isEmpty()
                                && metadata.claims(new ListQuery(row.bucket(), "", "", "", 1))
                                        .entries()
                                        .isEmpty())
                ? _ -> false
                : key -> metadata.isClaimed(row.bucket(), key);
    }

    /** Returns the value of {@link Migration#encryptedSource}. */
    public String encrypt(String bucket, RemoteStore source) {
        return source.encrypt(secrets, ALL + " " + bucket);
    }

    RemoteStore decrypt(String bucket, String encrypted) {
        return RemoteStore.decrypt(secrets, ALL + " " + bucket, encrypted);
    }
}
