package io.cyxcloud.admin.snapshot;

import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.bucket.BucketRoutes;
import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.bucket.InitialSetting;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.BucketReply;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.SettingRow;
import io.cyxcloud.placement.client.QuotaDocument;
import io.cyxcloud.placement.clone.Clones;
import io.cyxcloud.s3.auth.BucketAccessCache;
import io.cyxcloud.s3.auth.core.Credentials;
import io.cyxcloud.s3.policy.core.InheritedDenials;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.quota.QuotaEnforcer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Creates a fork and its bucket, which has the source's owner and region, and is private. It gets
 * the Deny statements of the source's policy. Blocking.
 */
record ForkCreation(Metadata metadata, Credentials users, Caller caller, int bucketsPerUserMax) {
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
        List<InitialSetting> settings = settings(source.name(), name);
        Clones clones = new Clones(metadata);
        BucketId id = clones.fork(source.bucket(), snapshot, name);
        try {
            createBucket(source, id, name, settings);
        } catch (AdminException | S3Exception e) {
            clones.drop(source.bucket(), id);
            throw e;
        }
        // A collector drops a fork whose creator was paused for minutes.
        if (clones.of(source.bucket()).stream().noneMatch(one -> one.id().equals(id))) {
            var _ = metadata.deleteBucket(name, caller.requestOrigin(name));
            throw AdminException.unavailable("the fork took too long; try again");
        }
    }

    private List<InitialSetting> settings(String source, String name) {
        List<InitialSetting> settings = new ArrayList<>();
        for (BucketSetting setting : INHERITED) {
            metadata.setting(source, setting)
                    .ifPresent(row ->
                            settings.add(new InitialSetting(setting, row.document(), List.of())));
        }
        denials(source, name).ifPresent(settings::add);
        Set<String> sources = new TreeSet<>(BucketAccessCache.forkSources(metadata, source));
        sources.add(source);
        byte[] lines = String.join("\n", sources).getBytes(StandardCharsets.UTF_8);
        settings.add(
                new InitialSetting(BucketSetting.FORK_SOURCES, Bytes.copyOf(lines), List.of()));
        return settings;
    }

    private Optional<InitialSetting> denials(String source, String name) {
        try {
            SettingRow row = metadata.setting(source, BucketSetting.POLICY).orElse(null);
            if (row == null) {
                return Optional.empty();
            }
            // The source's index keys identify the members that a NotPrincipal exempts.
            return InheritedDenials.of(
                            new String(row.document().toArray(), StandardCharsets.UTF_8),
                            source,
                            name)
                    .map(policy -> Bytes.copyOf(policy.getBytes(StandardCharsets.UTF_8)))
                    .map(policy ->
                            new InitialSetting(BucketSetting.POLICY, policy, row.indexKeys()));
        } catch (S3Exception e) {
            throw AdminException.conflict(
                    "the fork cannot get the Deny statements of the policy of %s: %s"
                            .formatted(source, e.getMessage()));
        }
    }

    /** One command creates the bucket with its settings, so a crash cannot separate them. */
    private void createBucket(
            BucketRow source, BucketId id, String name, List<InitialSetting> settings) {
        String owner = source.owner();
        long limit = BucketRoutes.bucketLimit(caller, owner, users.quota(owner), bucketsPerUserMax);
        var create =
                new BucketCommand.CreateBucket(
                        new CommandId(UUID.randomUUID()),
                        name,
                        id,
                        owner,
                        source.location(),
                        System.currentTimeMillis(),
                        false,
                        limit,
                        settings,
                        caller.requestOrigin(name));
        // The fork gets the source's quota, which an old snapshot may exceed.
        Quota quota =
                settings.stream()
                        .filter(one -> one.setting() == BucketSetting.QUOTA)
                        .map(one -> QuotaDocument.parse(one.document()))
                        .findAny()
                        .orElse(Quota.NONE);
        StoredSize size = metadata.size(List.of(id));
        BucketReply reply =
                new QuotaEnforcer(metadata, users)
                        .fork(source, name, quota, size, () -> metadata.execute(create));
        if (reply instanceof BucketReply.BucketRejected rejected) {
            throw AdminException.conflict(
                    "cannot create the bucket: " + rejected.reason() + ": " + rejected.detail());
        }
    }
}
