package io.cyxcloud.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.bucket.BucketRoutes;
import io.cyxcloud.admin.bucket.S3Permissions;
import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.DeletedBucket;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.s3.auth.BucketAccessCache;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.policy.core.BuiltInPolicies;
import io.cyxcloud.s3.policy.core.IdentityPolicies;
import io.cyxcloud.s3.protocol.core.Regions;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.UnaryOperator;

/** Buckets and callers of root's account and of a tenant. Statements have ' in place of ". */
public final class Accounts {
    public static final String ROOT = RootCredentials.OWNER_ID;
    public static final String TENANT = "f".repeat(64);

    public final Metadata metadata = new InMemoryPlacement().metadata();

    /** Returns a statement that allows an action on every resource. */
    public static String allow(String action) {
        return "{'Effect':'Allow','Action':'%s','Resource':'*'}".formatted(action);
    }

    /** Returns a member of root's account. Each policy is a statement or a built-in policy. */
    public static Caller member(String... policies) {
        return caller("e".repeat(64), ROOT, policies);
    }

    public static Caller tenant(String... policies) {
        return caller(TENANT, TENANT, policies);
    }

    private static Caller caller(String id, String account, String... policies) {
        var statements =
                Arrays.stream(policies)
                        .map(one ->
                                one.startsWith("{")
                                        ? document(one)
                                        : BuiltInPolicies.find(one).orElseThrow().document())
                        .map(IdentityPolicies.NONE::withSessionPolicy)
                        .flatMap(parsed -> parsed.restrictions().getFirst().stream())
                        .toList();
        Caller operator = Caller.operator();
        return new Caller(
                Credential.user("key", "secret", id, "user", "user")
                        .inAccount(account)
                        .with(new IdentityPolicies(statements, List.of())),
                Caller.Origin.SESSION,
                operator.peer(),
                operator.head(),
                "id",
                operator.nowMs(),
                UnaryOperator.identity());
    }

    private static String document(String... statements) {
        return ("{'Statement':[" + String.join(",", statements) + "]}").replace('\'', '"');
    }

    /** Creates a bucket, with a policy if there are statements. */
    public BucketRow create(String name, String owner, String... statements) {
        UUID id = UUID.randomUUID();
        var _ =
                metadata.execute(
                        new CreateBucket(new CommandId(id), name, new BucketId(id), owner, "", 1));
        if (statements.length > 0) {
            BucketRoutes.configure(
                    metadata,
                    Caller.operator(),
                    BucketRoutes.require(metadata, name),
                    BucketSetting.POLICY,
                    Bytes.copyOf(document(statements).getBytes(UTF_8)));
        }
        return BucketRoutes.require(metadata, name);
    }

    /** Writes an object of one byte. */
    public ObjectRow put(BucketRow bucket, String key, Map<String, String> tags) {
        UUID id = UUID.randomUUID();
        var noncePrefix = Bytes.ofHex("%016x".formatted(id.getMostSignificantBits()));
        var dataKey = new WrappedKey("k", Bytes.EMPTY, noncePrefix);
        var version =
                new ObjectVersion(
                        new ObjectIdentity(new VersionId(id), 1),
                        ObjectContent.withoutParts(
                                "e",
                                Map.of(),
                                new ObjectBody.Inline(dataKey, Bytes.ofHex("00"), 1)),
                        ObjectAttributes.DEFAULT.withTags(tags));
        var _ =
                metadata.execute(
                        CommitObject.withoutAnnotations(
                                new CommandId(id),
                                bucket.bucket(),
                                key,
                                version,
                                new WriteCondition.Always()));
        return metadata.object(bucket.bucket(), key).orElseThrow();
    }

    public DeletedBucket delete(BucketRow bucket) {
        var _ = metadata.deleteBucket(bucket.name(), RequestOrigin.UNKNOWN);
        return metadata.deletedBucketsNamed(bucket.name()).stream()
                .filter(one -> one.row().bucket().equals(bucket.bucket()))
                .findFirst()
                .orElseThrow();
    }

    public S3Permissions permissions(Caller caller, BucketRow bucket) {
        return permissions(metadata, caller, bucket);
    }

    public S3Permissions permissions(Caller caller, DeletedBucket bucket) {
        return permissions(metadata.withSettingsOf(bucket), caller, bucket.row());
    }

    private static S3Permissions permissions(Metadata view, Caller caller, BucketRow bucket) {
        return new S3Permissions(
                view, new BucketAccessCache(view), Regions.of("us-east-1"), caller, bucket);
    }
}
