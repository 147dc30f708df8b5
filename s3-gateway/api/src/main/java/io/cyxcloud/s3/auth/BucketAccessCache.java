package io.cyxcloud.s3.auth;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.object.Acl;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.acl.core.BucketAclDocument;
import io.cyxcloud.s3.acl.core.Ownership;
import io.cyxcloud.s3.cache.BucketCache;
import io.cyxcloud.s3.encryption.core.BucketProtection;
import io.cyxcloud.s3.policy.core.BucketAccess;
import io.cyxcloud.s3.policy.core.BucketAcls;
import io.cyxcloud.s3.policy.core.BucketPolicy;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Briefly caches each bucket's policy and ACL, including their absence. If they cannot be read, the
 * request fails rather than being allowed. Thread-safe.
 */
public final class BucketAccessCache {
    /** About 100 MB per cache if every bucket has a 20 KiB policy and an ACL of 100 grants. */
    private static final int BUCKETS_MAX = 1_000;

    private final Metadata metadata;

    private final BucketCache<BucketAccess> cache = new BucketCache<>(BUCKETS_MAX);
    private final BucketCache<BucketAccess> stale = new BucketCache<>(BUCKETS_MAX);

    public BucketAccessCache(Metadata metadata) {
        this.metadata = metadata;
    }

    /** Returns the bucket's access rules, at most {@link BucketCache#TTL} old. */
    BucketAccess of(BucketRow bucket) {
        return cache.get(bucket, () -> read(metadata, bucket));
    }

    /** Reads possibly stale rules, for a request that accepts stale metadata. */
    BucketAccess readStale(BucketRow bucket) {
        return stale.get(bucket, () -> read(metadata.staleOk(), bucket));
    }

    /** Invalidates a bucket's entry after this gateway changed its access rules. */
    public void invalidate(String bucket) {
        cache.invalidate(bucket);
        stale.invalidate(bucket);
    }

    /** Reads the bucket's current access rules, bypassing the cache. */
    public static BucketAccess read(Metadata metadata, BucketRow bucket) {
        BucketPolicy policy =
                metadata.setting(bucket.name(), BucketSetting.POLICY)
                        .map(row ->
                                BucketPolicy.parse(row.document().toArray(), bucket.name())
                                        .withIndexKeys(row.indexKeys()))
                        .orElse(null);
        return new BucketAccess(
                policy,
                policy != null
                        && policy.isPublic()
                        && isBlocked(metadata, bucket.name(), "RestrictPublicBuckets"),
                acls(metadata, bucket),
                forkSources(metadata, bucket.name()));
    }

    /** Reads the rules that would remain without the bucket's policy and ACLs. */
    BucketAccess readWithoutPolicy(BucketRow bucket) {
        return new BucketAccess(
                null, false, BucketAcls.none(bucket.owner()), forkSources(metadata, bucket.name()));
    }

    /** Reads {@link BucketAccess#forkSources}. */
    public static List<String> forkSources(Metadata metadata, String bucket) {
        return metadata.setting(bucket, BucketSetting.FORK_SOURCES).stream()
                .flatMap(
                        row -> new String(row.document().toArray(), StandardCharsets.UTF_8).lines())
                .toList();
    }

    /** Reads the bucket's current ACL settings, bypassing the cache. */
    public static BucketAcls acls(Metadata metadata, BucketRow bucket) {
        Ownership ownership =
                metadata.setting(bucket.name(), BucketSetting.OWNERSHIP_CONTROLS)
                        .map(row -> Ownership.parse(row.document().toArray()))
                        .orElse(Ownership.BUCKET_OWNER_ENFORCED);
        if (!ownership.aclsEnabled()) {
            return BucketAcls.none(bucket.owner());
        }
        Acl acl =
                metadata.setting(bucket.name(), BucketSetting.ACL)
                        .map(row -> BucketAclDocument.parse(row.document(), bucket.owner()))
                        .orElse(Acl.ofOwner(bucket.owner()));
        return new BucketAcls(
                bucket.owner(),
                ownership,
                acl,
                isBlocked(metadata, bucket.name(), "IgnorePublicAcls"));
    }

    /** Returns whether the named flag is set in the bucket's public access block. */
    public static boolean isBlocked(Metadata metadata, String bucket, String flag) {
        return metadata.setting(bucket, BucketSetting.PUBLIC_ACCESS_BLOCK)
                .filter(row -> BucketProtection.isBlocked(row.document().toArray(), flag))
                .isPresent();
    }
}
