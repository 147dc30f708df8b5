package io.cyxcloud.admin.bucket;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.BucketState;
import io.cyxcloud.placement.api.row.DeletedBucket;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.s3.auth.AuthorizedBucket;
import io.cyxcloud.s3.auth.BucketAccessCache;
import io.cyxcloud.s3.auth.RequestAuthorizer;
import io.cyxcloud.s3.auth.RequiredPermission;
import io.cyxcloud.s3.auth.core.Authentication;
import io.cyxcloud.s3.auth.core.PayloadMode;
import io.cyxcloud.s3.auth.core.SigningMethod;
import io.cyxcloud.s3.encryption.BodyEncryption;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.policy.core.BucketAccess.Exposure;
import io.cyxcloud.s3.policy.core.GlobalConditionValues;
import io.cyxcloud.s3.policy.core.PolicyRequest;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Regions;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.UriCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates a caller's S3 permissions in one bucket, with the gateway's own code. Blocking and
 * thread-safe.
 */
public final class S3Permissions {
    private static final List<RequiredPermission> CREATE =
            List.of(new RequiredPermission(Action.CREATE_BUCKET, null, null, false));

    private final Caller caller;
    private final RequestAuthorizer authorizer;
    private final Metadata metadata;
    private final BucketRow bucket;
    private final Supplier<S3Permissions> current;

    /** Takes the cache of bucket policies, and the bucket's current row. */
    public S3Permissions(
            Metadata metadata,
            BucketAccessCache policies,
            Regions regions,
            Caller caller,
            BucketRow bucket) {
        this.metadata = metadata.pinnedTo(bucket);
        this.bucket = bucket;
        this.caller = caller;
        this.current =
                () -> {
                    BucketRow now = BucketRoutes.require(metadata, bucket.name());
                    if (!now.bucket().equals(bucket.bucket())) {
                        throw AdminException.notFound("the bucket " + now.name() + " was deleted");
                    }
                    return new S3Permissions(metadata, policies, regions, caller.refreshed(), now);
                };
        // The headers and parameters of an admin request must not satisfy conditions on S3
        // requests.
        this.authorizer =
                new RequestAuthorizer(
                        policies,
                        new Authentication.Unchained(
                                caller.credential(),
                                new SigningMethod(
                                        SigningMethod.Version.V4,
                                        SigningMethod.Location.HEADER,
                                        caller.nowMs()),
                                new PayloadMode.Unsigned()),
                        RequestHead.of("GET", "/", Headers.of(Map.of())),
                        caller.peer(),
                        regions,
                        caller.nowMs(),
                        false,
                        () -> {});
    }

    /** Returns the permissions in a deleted bucket, under the policy and the ACL that it had. */
    public static S3Permissions ofDeleted(AdminCluster cluster, Caller caller, DeletedBucket bucket)
            throws IOException, InterruptedException {
        Metadata metadata = cluster.metadata().withSettingsOf(bucket);
        return new S3Permissions(
                metadata,
                new BucketAccessCache(metadata),
                Regions.of(cluster.config().gateway().region()),
                caller,
                bucket.row());
    }

    /**
     * Returns the permissions in a bucket, or throws {@link AdminException} if it does not exist.
     */
    public static S3Permissions of(AdminCluster cluster, Caller caller, String bucket)
            throws IOException, InterruptedException {
        return of(cluster, caller, BucketRoutes.require(cluster.metadata(), bucket));
    }

    /**
     * Returns the permissions under the bucket's current policy. Requests share no cache, because
     * the gateway that changes a policy could not invalidate it.
     */
    public static S3Permissions of(AdminCluster cluster, Caller caller, BucketRow bucket)
            throws IOException, InterruptedException {
        Metadata metadata = cluster.metadata();
        return new S3Permissions(
                metadata,
                new BucketAccessCache(metadata),
                Regions.of(cluster.config().gateway().region()),
                caller,
                bucket);
    }

    /** Returns the permissions in a bucket that is about to be created, and has no policy yet. */
    public static S3Permissions inNewBucket(
            AdminCluster cluster, Caller caller, String name, String owner, String location)
            throws IOException, InterruptedException {
        UUID id = UUID.randomUUID();
        return of(
                cluster,
                caller,
                new BucketRow(
                        name,
                        new BucketId(id),
                        owner,
                        location,
                        caller.nowMs(),
                        new BucketState.BucketActive(),
                        new CommandId(id)));
    }

    /** Returns the permissions under the caller's and the bucket's current policies. */
    public S3Permissions refreshed() {
        return current.get();
    }

    /**
     * Returns the permissions that do not depend on the time. An Allow with a condition on it does
     * not apply, and a Deny does.
     */
    public S3Permissions atAllTimes() {
        var timeless =
                new Caller(
                        caller.credential(),
                        caller.origin(),
                        caller.peer(),
                        caller.head(),
                        caller.requestId(),
                        GlobalConditionValues.ANY_TIME,
                        caller.lookUp());
        return new S3Permissions(
                metadata, authorizer.policies(), authorizer.regions(), timeless, bucket);
    }

    public BucketRow bucket() {
        return bucket;
    }

    /** Returns whether an action is allowed. The key is null for an action on the bucket. */
    public boolean allows(Action action, @Nullable String key) {
        return authorizer.allows(bucket, List.of(new RequiredPermission(action, key, null, false)));
    }

    /** Like {@link RequestAuthorizer#mayDelegate}, for an action on a key. */
    public boolean mayDelegate(Action action, String key) {
        return authorizer.mayDelegate(
                bucket, List.of(RequiredPermission.onObject(action, key, null)));
    }

    /** Returns whether actions are allowed on every key. */
    public boolean allowsOnEveryKey(Action... actions) {
        return authorizer.allows(bucket, RequiredPermission.onEveryKey("", actions));
    }

    /** Like {@link RequestAuthorizer#offers}. For a listing, the key is the prefix. */
    public boolean offers(Action action, String key) {
        return authorizer.offers(
                bucket,
                action.onObject()
                        ? RequiredPermission.onObject(action, key, null)
                        : RequiredPermission.forListing(action, key.replaceFirst("\\*\\z", "")));
    }

    /**
     * Returns whether a bucket action is possible under some name that is not taken, or an object
     * action in some bucket without a policy.
     */
    public boolean offersInNewBucket(Action action) {
        return action.onObject()
                ? caller.mayBeAllowed(action.policyName())
                : authorizer
                        .bucketNames(action)
                        .anyMatch(name -> name.contains("*") || metadata.bucket(name).isEmpty());
    }

    /** Returns UNKNOWN if the policy's status is denied to the caller, or the policy is invalid. */
    public Exposure exposure() {
        var status = new RequiredPermission(Action.GET_BUCKET_POLICY_STATUS, null, null, false);
        try {
            return isDenied(List.of(status)) ? Exposure.UNKNOWN : authorizer.exposure(bucket);
        } catch (S3Exception e) {
            return Exposure.UNKNOWN;
        }
    }

    /** Returns whether a Deny of the caller or of the bucket applies to any permission. */
    public boolean isDenied(List<RequiredPermission> required) {
        return authorizer.isDenied(bucket, required);
    }

    /**
     * Returns whether the caller could create this bucket. No bucket policy grants that, and an
     * Allow that names the bucket does not reach another account.
     */
    public boolean mayCreate() {
        return (bucket.owner().equals(caller.credential().account())
                        || caller.reachesAllAccounts("*"))
                && !authorizer.denies(bucket.name(), CREATE)
                && !isDenied(CREATE);
    }

    /** Throws {@link AdminException} unless the caller could send CreateBucket for this name. */
    public void requireCreateBucket() {
        require(CREATE, one -> !authorizer.denies(bucket.name(), one));
    }

    /** Throws {@link AdminException} unless all permissions are allowed. */
    public void require(List<RequiredPermission> required) {
        require(required, one -> authorizer.allows(bucket, one));
    }

    /** Throws {@link AdminException} if a Deny applies. An admin action needs no further Allow. */
    public void requireNotDenied(List<RequiredPermission> required) {
        require(required, one -> !authorizer.isDenied(bucket, one));
    }

    /** Throws {@link AdminException} unless {@link RequestAuthorizer#mayDelegate} holds. */
    public void requireDelegable(List<RequiredPermission> required) {
        require(required, one -> authorizer.mayDelegate(bucket, one));
    }

    /**
     * Throws {@link AdminException} if a Deny covers reading a key, for a report that has its
     * metadata. The tags of the current version count, and those of the named one.
     */
    public void requireReadNotDenied(String key, @Nullable VersionName version) {
        String id = version == null ? null : version.text();
        for (VersionName name : new LinkedHashSet<>(Arrays.asList(null, version))) {
            ObjectRow row = metadata.find(bucket.bucket(), key, name).row();
            Map<String, String> tags = row == null ? Map.of() : row.version().attributes().tags();
            requireNotDenied(
                    Stream.of(
                                    RequiredPermission.onObject(Action.GET_OBJECT, key, null),
                                    RequiredPermission.onObject(Action.GET_OBJECT_VERSION, key, id))
                            .map(one -> one.withTags(tags))
                            .toList());
        }
    }

    private void require(
            List<RequiredPermission> required, Predicate<List<RequiredPermission>> passes) {
        for (RequiredPermission one : required) {
            if (!passes.test(List.of(one))) {
                String arn =
                        one.key() == null
                                ? PolicyRequest.arn(bucket.name())
                                : BucketRoutes.objectArn(bucket.name(), one.key());
                throw caller.denial(
                        one.action().policyName(),
                        one.isOnEveryKey() ? "every key in " + arn + "*" : arn);
            }
        }
    }

    /** Returns whether objects can have owners and grants of their own. */
    public boolean hasAcls() {
        return authorizer.acls(bucket).ownership().aclsEnabled();
    }

    /** Returns whether the current keys with a prefix may be listed. */
    public boolean mayList(String prefix) {
        return authorizer.allows(bucket, List.of(RequiredPermission.forListing(prefix)));
    }

    /**
     * Returns whether the keys with a prefix may be listed, without a delimiter, as of a past time.
     */
    public boolean mayListHistory(String prefix) {
        return authorizer.allows(
                bucket,
                Stream.of(Action.LIST_BUCKET, Action.LIST_BUCKET_VERSIONS, Action.LIST_BUCKET_AS_OF)
                        .map(action -> RequiredPermission.forListing(action, prefix))
                        .toList());
    }

    /** Returns whether a past state may be read, as GetObject with a time decides it. */
    public boolean mayReadPast(String key, ObjectRow row, List<Map<String, String>> latestTags) {
        return mayRead(
                List.of(Action.GET_OBJECT, Action.GET_OBJECT_VERSION, Action.GET_OBJECT_AS_OF),
                key,
                row,
                latestTags);
    }

    /** Like {@link #mayReadPast}, with other actions. */
    public boolean mayRead(
            List<Action> actions, String key, ObjectRow row, List<Map<String, String>> latestTags) {
        AuthorizedBucket target =
                new AuthorizedBucket(
                        metadata,
                        authorizer,
                        bucket.name(),
                        null,
                        actions.stream()
                                .map(action ->
                                        RequiredPermission.onObject(action, key, null)
                                                .deferredUntilLookup())
                                .toList());
        try {
            target.authorizeFoundAsOf(
                    row.version().attributes().acl(),
                    Stream.concat(Stream.of(row.version().attributes().tags()), latestTags.stream())
                            .toList(),
                    row.name().text());
            return true;
        } catch (S3Exception e) {
            if (e.error() != S3Error.ACCESS_DENIED) {
                throw e;
            }
            return false;
        }
    }

    /**
     * Returns whether a version may be written again, as a PutObject with its tags, encryption and
     * storage class.
     */
    public boolean mayWrite(String key, ObjectVersion version) {
        Map<String, String> headers =
                new HashMap<>(Map.of("x-amz-storage-class", version.attributes().storageClass()));
        List<RequiredPermission> required =
                new ArrayList<>(
                        List.of(new RequiredPermission(Action.PUT_OBJECT, key, null, true)));
        headers.putAll(
                version.attributes().encryption() instanceof Encryption.CustomerKeyEncryption
                        ? Map.of("x-amz-server-side-encryption-customer-algorithm", "AES256")
                        : BodyEncryption.responseHeadersFor(version.attributes().encryption()));
        if (!version.attributes().tags().isEmpty()) {
            headers.put(
                    "x-amz-tagging",
                    version.attributes().tags().entrySet().stream()
                            .map(tag ->
                                    UriCodec.encode(tag.getKey())
                                            + "="
                                            + UriCodec.encode(tag.getValue()))
                            .collect(Collectors.joining("&")));
            required.add(new RequiredPermission(Action.PUT_OBJECT_TAGGING, key, null, true));
        }
        return new RequestAuthorizer(
                        authorizer.policies(),
                        authorizer.authentication(),
                        RequestHead.of("PUT", "/", Headers.of(headers)),
                        authorizer.peer(),
                        authorizer.regions(),
                        authorizer.nowMs(),
                        false,
                        () -> {})
                .allows(bucket, required);
    }
}
