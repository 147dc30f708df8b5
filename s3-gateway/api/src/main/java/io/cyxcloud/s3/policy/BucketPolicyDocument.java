package io.cyxcloud.s3.policy;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.auth.BucketAccessCache;
import io.cyxcloud.s3.policy.core.AccountMembers;
import io.cyxcloud.s3.policy.core.BucketPolicy;
import io.cyxcloud.s3.policy.core.Sharing;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.BucketSettingHandler;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Handles GetBucketPolicy, PutBucketPolicy, DeleteBucketPolicy and GetBucketPolicyStatus. */
public final class BucketPolicyDocument implements OperationHandler {
    /** Larger than the policy size limit, so that the parser can return S3's error message. */
    private static final int DOCUMENT_BYTES_MAX = 128 << 10;

    private final Supplier<AccountMembers> members;

    /** Takes the source of the users and roles that a policy may name. */
    public BucketPolicyDocument(Supplier<AccountMembers> members) {
        this.members = members;
    }

    @Override
    public Reply handle(S3Call call) throws IOException {
        BucketRow bucket = call.bucketRow();
        return switch (call.head().method()) {
            case "PUT" -> put(call, bucket);
            case "DELETE" -> set(call, bucket, null, List.of());
            default ->
                    new Reply.Document(
                            200,
                            Map.of("Content-Type", "application/json"),
                            new String(policy(call, bucket), StandardCharsets.UTF_8));
        };
    }

    /** Reports whether the bucket's policy or ACL grants public access. */
    public static Reply status(S3Call call) {
        BucketRow bucket = call.bucketRow();
        boolean isPublic =
                BucketAccessCache.acls(call.backend().metadata(), bucket).isPublic()
                        || call.backend()
                                .metadata()
                                .setting(bucket.name(), BucketSetting.POLICY)
                                .map(row ->
                                        BucketPolicy.parse(row.document().toArray(), bucket.name()))
                                .filter(BucketPolicy::isPublic)
                                .isPresent();
        return Reply.xml(XmlWriter.document("PolicyStatus").text("IsPublic", isPublic).finish());
    }

    private Reply put(S3Call call, BucketRow bucket) throws IOException {
        byte[] document = call.document(DOCUMENT_BYTES_MAX);
        BucketPolicy policy = BucketPolicy.parse(document, bucket.name());
        boolean blocked =
                policy.isPublic()
                        && BucketAccessCache.isBlocked(
                                call.backend().metadata(), bucket.name(), "BlockPublicPolicy");
        if (blocked) {
            throw S3Error.ACCESS_DENIED.failure(
                    "Access Denied because public policies are blocked by the BlockPublicPolicy"
                            + " block public access setting.");
        }
        return set(call, bucket, Bytes.copyOf(document), Sharing.indexKeys(policy, members));
    }

    private static Reply set(
            S3Call call, BucketRow bucket, @Nullable Bytes document, List<String> indexKeys) {
        BucketSettingHandler.set(call, bucket, BucketSetting.POLICY, document, indexKeys);
        return Reply.empty(204);
    }

    private static byte[] policy(S3Call call, BucketRow bucket) {
        return call.backend()
                .metadata()
                .setting(bucket.name(), BucketSetting.POLICY)
                .orElseThrow(() ->
                        S3Error.NO_SUCH_BUCKET_POLICY.failure().with("BucketName", bucket.name()))
                .document()
                .toArray();
    }
}
