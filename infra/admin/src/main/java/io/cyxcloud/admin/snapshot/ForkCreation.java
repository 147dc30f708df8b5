package io.cyxcloud.admin.snapshot;

import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.bucket.InitialSetting;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.BucketReply;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.clone.Clones;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.s3.auth.core.Credentials;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.quota.QuotaEnforcer;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Creates a fork and its bucket, which has the source's owner and region, and is private. Blocking.
 */
record ForkCreation(Metadata metadata, Credentials users, int bucketsPerUserMax) {
    /** These restrict the data. The others would publish it, expire it or report on it. */
    private static final List<BucketSetting> INHERITED =
            List.of(
                    BucketSetting.ENCRYPTION,
                    BucketSetting.PUBLIC_ACCESS_BLOCK,
                    BucketSetting.QUOTA,
                    BucketSetting.DEFAULT_STORAGE_CLASS);

    void run(BucketRow source, @Nullable BucketId snapshot, String name) {
        if (metadata.bucket(name).isPresent()) {
            throw AdminException.conflict("the bucket " + name + " already exists");
        }
        Clones clones = new Clones(metadata);
        BucketId id = clones.fork(source.bucket(), snapshot, name);
        try {
            createBucket(source, id, name);
        } catch (AdminException | S3Exception e) {
            clones.drop(source.bucket(), id);
            throw e;
        }
        // A collector drops a fork whose creator was paused for minutes.
        if (clones.of(source.bucket()).stream().noneMatch(one -> one.id().equals(id))) {
            var _ = metadata.deleteBucket(name);
            throw AdminException.unavailable("the fork took too long; try again");
        }
    }

    /** One command creates the bucket with its settings, so a crash cannot separate them. */
    private void createBucket(BucketRow source, BucketId id, String name) {
        String owner = source.owner();
        // The fork gets the source's quota, which an old snapshot may exceed.
        new QuotaEnforcer(metadata, users).reserveForFork(source, name, metadata.size(List.of(id)));
        List<InitialSetting> settings =
                INHERITED.stream()
                        .flatMap(setting -> metadata.setting(source.name(), setting).stream())
                        .map(row -> new InitialSetting(row.setting(), row.document()))
                        .toList();
        long limit = users.quota(owner).bucketCountMax();
        BucketReply reply =
                metadata.execute(
                        new BucketCommand.CreateBucket(
                                new CommandId(UUID.randomUUID()),
                                name,
                                id,
                                owner,
                                source.location(),
                                System.currentTimeMillis(),
                                false,
                                limit > 0 || owner.equals(RootCredentials.OWNER_ID)
                                        ? limit
                                        : bucketsPerUserMax,
                                settings));
        if (reply instanceof BucketReply.BucketRejected rejected) {
            throw AdminException.conflict(
                    "cannot create the bucket: " + rejected.reason() + ": " + rejected.detail());
        }
    }
}
