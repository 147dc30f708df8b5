package io.cyxcloud.jobs.migration;

import io.cyxcloud.events.bucket.BucketCommand.ConfigureBucket;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.BucketReply.BucketRejected;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ObjectPage;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.client.QuotaDocument;
import java.net.ProtocolException;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a run needs to know about its target beyond the S3 API. Blocking and thread-safe.
 *
 * @param row null if the bucket does not exist, as in a dry run
 */
public record LocalBucket(Metadata metadata, KeyRing keys, @Nullable BucketRow row) {
    public static LocalBucket of(Metadata metadata, KeyRing keys, String name) {
        return new LocalBucket(metadata, keys, metadata.bucket(name).orElse(null));
    }

    /** Returns whether clients have used the bucket since its settings were copied. */
    boolean readsThrough() {
        return row != null && Migration.attached(metadata, row.name()).isPresent();
    }

    /** Returns a test for the keys that clients change during a read-through, now or later. */
    Predicate<String> claimed() {
        return row != null && (readsThrough() || Migration.hasClaims(metadata, row.bucket()))
                ? this::isClaimed
                : _ -> false;
    }

    boolean isClaimed(String key) {
        return row != null && metadata.isClaimed(row.bucket(), key);
    }

    /** Returns the time of a key's latest purge in Unix ms, or {@link Long#MIN_VALUE} for none. */
    long purgedMs(String key) {
        long purgedMs = row == null ? 0 : metadata.purgedMs(row.bucket(), key);
        return purgedMs == 0 ? Long.MIN_VALUE : purgedMs;
    }

    /** Returns whether new objects can be encrypted with a named key. */
    boolean hasKey(String name) {
        try {
            var _ = keys.named(name, "");
            return true;
        } catch (IngestException e) {
            if (e.kind() == IngestException.Kind.NO_SUCH_KEY
                    || e.kind() == IngestException.Kind.KEY_DISABLED) {
                return false;
            }
            throw e;
        }
    }

    Quota quota() {
        return row == null ? Quota.NONE : QuotaDocument.read(metadata, row.name());
    }

    /** Sets the quota's size, and keeps its other limits. */
    void limitSize(long sizeBytesMax) throws ProtocolException {
        BucketRow bucket = Objects.requireNonNull(row);
        Quota before = quota();
        var command =
                new ConfigureBucket(
                        new CommandId(UUID.randomUUID()),
                        bucket.name(),
                        BucketSetting.QUOTA,
                        QuotaDocument.of(
                                new Quota(
                                        sizeBytesMax,
                                        before.objectCountMax(),
                                        before.bucketCountMax())),
                        System.currentTimeMillis(),
                        bucket.bucket(),
                        null,
                        List.of(),
                        RequestOrigin.system("migration", bucket.name()));
        if (metadata.execute(command) instanceof BucketRejected rejected) {
            throw new ProtocolException(rejected.detail());
        }
    }

    /** Returns a page of {@link Metadata#claims}. */
    ObjectPage claims(String after) {
        return row == null
                ? ObjectPage.EMPTY
                : metadata.claims(new ListQuery(row.bucket(), "", "", after, ListQuery.KEYS_MAX));
    }
}
