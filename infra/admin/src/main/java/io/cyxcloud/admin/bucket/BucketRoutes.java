package io.cyxcloud.admin.bucket;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.Route;
import io.cyxcloud.events.bucket.BucketCommand.ConfigureBucket;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.BucketReply.BucketRejected;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.client.QuotaDocument;
import io.cyxcloud.s3.identity.UserCredentials;
import io.cyxcloud.s3.policy.core.PolicyRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Implements the endpoints for bucket usage, quotas and object layouts. */
public final class BucketRoutes {
    private static final String ARN_PREFIX = PolicyRequest.arn("");

    private BucketRoutes() {}

    public static List<Route<?, ?>> of(AdminCluster cluster) {
        return List.of(
                Route.of(
                        BucketApi.USAGE,
                        (caller, request) -> usage(cluster, caller, request.names())),
                new Route<>(
                        BucketApi.SET_QUOTA,
                        request -> PolicyRequest.arn(request.bucket()),
                        (caller, request) -> setQuota(cluster, caller, request)),
                new Route<>(
                        BucketApi.LAYOUT,
                        request -> objectArn(request.bucket(), request.key()),
                        (caller, request) -> {
                            S3Permissions.of(cluster, caller, request.bucket())
                                    .requireReadNotDenied(
                                            request.key(), version(request.version()));
                            return layout(cluster.metadata(), request);
                        }));
    }

    /**
     * Returns a route that also checks the account of the bucket that is its resource, because an
     * Allow with a wildcard does not reach other accounts.
     */
    public static <Q extends Record, R> Route<Q, R> limitedToAccount(
            AdminCluster cluster, Route<Q, R> route) {
        if (route.endpoint().access() == Endpoint.Access.OWN) {
            return route;
        }
        String action = route.endpoint().action();
        return new Route<>(
                route.endpoint(),
                route.resource(),
                (caller, request) -> {
                    if (!caller.credential().root()) {
                        String arn = route.resource().apply(request);
                        if (arn.startsWith(ARN_PREFIX)
                                && !isAllowed(cluster.metadata(), caller, action, arn)) {
                            throw caller.denial(action, arn);
                        }
                    }
                    return route.handler().handle(caller, request);
                });
    }

    /**
     * Returns whether an admin action is allowed on the ARN of a bucket or an object, in the
     * account that has the bucket now. A route that reaches deleted buckets must check those.
     */
    public static boolean isAllowed(Metadata metadata, Caller caller, String action, String arn) {
        String name = arn.substring(ARN_PREFIX.length()).split("/", 2)[0];
        return caller.isAllowed(action, arn)
                && (caller.reachesAllAccounts(arn)
                        || metadata.bucket(name).stream()
                                .allMatch(bucket -> caller.isAllowed(action, arn, bucket.owner())));
    }

    /** Returns a bucket's current row, or throws {@link AdminException}. */
    public static BucketRow require(Metadata metadata, String name) {
        return metadata.bucket(name).orElseThrow(() -> missing(name));
    }

    /**
     * Returns how many buckets an account may have when a caller adds one; 0 for no limit. As in
     * CreateBucket, only root itself may exceed the default in root's account.
     */
    public static long bucketLimit(Caller caller, String owner, Quota quota, long byDefault) {
        if (caller.credential().root() && owner.equals(caller.credential().account())) {
            return 0;
        }
        return quota.bucketCountMax() > 0 ? quota.bucketCountMax() : byDefault;
    }

    /** Parses an optional version id, or throws {@link AdminException}. */
    public static @Nullable VersionName version(@Nullable String text) {
        try {
            return text == null ? null : VersionName.parse(text);
        } catch (IllegalArgumentException e) {
            throw AdminException.invalid("invalid version id '" + text + "'");
        }
    }

    /** Returns the ARN that a request for a key is authorized on. */
    public static String objectArn(String bucket, String key) {
        return PolicyRequest.arn(bucket) + "/" + key;
    }

    private static AdminException missing(String name) {
        return AdminException.notFound("there is no bucket " + name);
    }

    private static BucketApi.UsageList usage(
            AdminCluster cluster, Caller caller, List<String> names)
            throws IOException, InterruptedException {
        if (names.size() > BucketApi.NAMES_MAX) {
            throw AdminException.invalid(
                    "names: give at most " + BucketApi.NAMES_MAX + " per request");
        }
        List<BucketApi.Usage> found = new ArrayList<>();
        for (String name : names) {
            BucketRow row = cluster.metadata().bucket(name).orElse(null);
            if (row != null && maySeeUsage(cluster, caller, row)) {
                found.add(usage(cluster, caller, row));
            }
        }
        return new BucketApi.UsageList(found);
    }

    private static boolean maySeeUsage(AdminCluster cluster, Caller caller, BucketRow row)
            throws IOException, InterruptedException {
        String action = BucketApi.USAGE.action();
        String arn = PolicyRequest.arn(row.name());
        return caller.isAllowed(action, arn, row.owner())
                || (!caller.isDenied(action, arn)
                        && S3Permissions.of(cluster, caller, row).mayList(""));
    }

    private static BucketApi.Usage usage(AdminCluster cluster, Caller caller, BucketRow row)
            throws IOException, InterruptedException {
        Quota quota = QuotaDocument.read(cluster.metadata(), row.name());
        StoredSize size = cluster.metadata().size(List.of(row.bucket()));
        // Only a console follows the users. It opens them when it starts.
        String owner =
                cluster.isServing()
                        ? cluster.shared(
                                        UserCredentials.class,
                                        () -> {
                                            throw new IllegalStateException(
                                                    "the console has not opened the users");
                                        })
                                .owner(row.owner())
                                .displayName()
                        : row.owner();
        return new BucketApi.Usage(
                row.name(),
                owner,
                size.sizeBytes(),
                size.objectCount(),
                quota.sizeBytesMax(),
                quota.objectCountMax(),
                S3Permissions.of(cluster, caller, row).exposure());
    }

    private static BucketApi.Usage setQuota(
            AdminCluster cluster, Caller caller, BucketApi.QuotaRequest request)
            throws IOException, InterruptedException {
        Metadata metadata = cluster.metadata();
        BucketRow row = require(metadata, request.bucket());
        Quota before = QuotaDocument.read(metadata, row.name());
        Quota quota =
                new Quota(
                        Objects.requireNonNullElse(request.sizeBytes(), before.sizeBytesMax()),
                        Objects.requireNonNullElse(request.objects(), before.objectCountMax()),
                        before.bucketCountMax());
        if (!quota.equals(before)) {
            configure(
                    metadata,
                    caller,
                    row,
                    BucketSetting.QUOTA,
                    quota.equals(Quota.NONE) ? null : QuotaDocument.of(quota));
        }
        return usage(cluster, caller, row);
    }

    private static JsonNode layout(Metadata metadata, BucketApi.LayoutRequest request) {
        if (request.stream() < 0 || request.chunk() < 0) {
            throw AdminException.invalid("stream and chunk must not be negative");
        }

        return new ObjectLayouts(metadata)
                .object(
                        request.bucket(),
                        request.key(),
                        version(request.version()),
                        request.stream(),
                        request.chunk())
                .orElseThrow(() -> missing(request.bucket()));
    }

    /** Stores a setting unconditionally, or removes it if the document is null. */
    public static void configure(
            Metadata metadata,
            Caller caller,
            BucketRow bucket,
            BucketSetting setting,
            @Nullable Bytes document) {
        var command =
                new ConfigureBucket(
                        new CommandId(UUID.randomUUID()),
                        bucket.name(),
                        setting,
                        document,
                        System.currentTimeMillis(),
                        bucket.bucket(),
                        null,
                        List.of(),
                        caller.requestOrigin(bucket.name()));
        if (metadata.execute(command) instanceof BucketRejected rejected) {
            throw AdminException.conflict(
                    "cannot update the bucket %s: %s".formatted(bucket.name(), rejected.detail()));
        }
    }
}
