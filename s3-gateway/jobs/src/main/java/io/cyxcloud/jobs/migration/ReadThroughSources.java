package io.cyxcloud.jobs.migration;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.RemovalCause;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.jobs.copy.RemoteBucket;
import io.cyxcloud.jobs.engine.JobSecrets;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.cache.BucketCache;
import io.cyxcloud.s3.request.ReadThrough;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The sources that one gateway reads through to. Thread-safe. */
public final class ReadThroughSources implements ReadThrough, AutoCloseable {
    private static final int BUCKETS_MAX = 10_000;

    private final Metadata current;
    private final JobSecrets secrets;
    private final Supplier<RawS3Client> gateway;
    private final BucketCache<Boolean> isAttached = new BucketCache<>(BUCKETS_MAX);
    private final KeyPulls pulls = new KeyPulls();

    /** The buckets of one source share a client. It must outlast the longest download. */
    private final Cache<RemoteStore, RawS3Client> clients =
            Caffeine.newBuilder()
                    .expireAfterAccess(Duration.ofDays(1))
                    .executor(Runnable::run)
                    .removalListener(
                            (@Nullable RemoteStore _,
                                    @Nullable RawS3Client client,
                                    RemovalCause _) -> Objects.requireNonNull(client).close())
                    .build();

    /** Only a source's versioning and Object Lock, by its encrypted credentials. */
    private final Cache<String, RemoteBucket> buckets =
            Caffeine.newBuilder()
                    .maximumSize(BUCKETS_MAX)
                    .expireAfterWrite(Duration.ofMinutes(1))
                    .executor(Runnable::run)
                    .build();

    private @Nullable RawS3Client own; // guarded by this

    /** Takes a supplier of a client of this gateway, with the root key. */
    public ReadThroughSources(
            Metadata metadata, JobSecrets secrets, Supplier<RawS3Client> gateway) {
        this.current = metadata;
        this.secrets = secrets;
        this.gateway = gateway;
    }

    /** Only the absence is cached, so that all gateways see a detachment at the same moment. */
    @Override
    public Optional<Source> source(Metadata metadata, BucketRow bucket) {
        if (!isAttached.get(
                bucket, () -> Migration.attached(metadata, bucket.name()).isPresent())) {
            return Optional.empty();
        }
        return Migration.attached(current, bucket.name())
                .map(migration -> new AttachedSource(this, current, bucket, migration));
    }

    RemoteBucket remote(String bucket, Migration migration) throws IOException {
        RemoteBucket known = buckets.getIfPresent(migration.job().secret());
        if (known == null) {
            known =
                    RemoteBucket.inspect(
                            clients.get(
                                    secrets.decrypt(migration.job(), RemoteStore.class),
                                    RemoteStore::open),
                            bucket);
            buckets.put(migration.job().secret(), known);
        }
        return known;
    }

    synchronized RawS3Client own() {
        if (own == null) {
            own = gateway.get().sending(HEADER, BACKFILL);
        }
        return own;
    }

    KeyRing keys() {
        return secrets.keys();
    }

    KeyPulls pulls() {
        return pulls;
    }

    @Override
    public synchronized void close() {
        pulls.close();
        clients.invalidateAll();
        if (own != null) {
            own.close();
        }
    }
}
