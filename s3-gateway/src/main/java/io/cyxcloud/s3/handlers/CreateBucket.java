package io.cyxcloud.s3.handlers;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.object.AccessList;
import io.cyxcloud.events.query.BucketReply;
import io.cyxcloud.events.query.Rejection;
import io.cyxcloud.events.state.BucketRow;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.placement.client.Metadata;
import io.cyxcloud.s3.core.ObjectNames;
import io.cyxcloud.s3.core.Regions;
import io.cyxcloud.s3.core.S3Error;
import io.cyxcloud.s3.core.Tagging;
import io.cyxcloud.s3.core.XmlElement;
import io.cyxcloud.s3.core.acl.AclHeaders;
import io.cyxcloud.s3.core.acl.Ownership;
import io.cyxcloud.s3.core.policy.Action;
import io.cyxcloud.s3.core.policy.BucketAcls;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Handles CreateBucket.
 */
final class CreateBucket implements OperationHandler {
    private static final int DOCUMENT_BYTES_MAX = 64 << 10;
    private static final String ROOT = "CreateBucketConfiguration";
    private static final String OWNERSHIP = "x-amz-object-ownership";

    /**
 * The region in which S3 has always let an owner re-create an existing bucket.
 */
    private static final String LENIENT_REGION = "us-east-1";

    /**
 * The settings that the request specifies for the new bucket.
 */
    private record Asked(
            String location,
            boolean locked,
            @Nullable String ownership,
            AccessList list,
            @Nullable Bytes tags) {}

    @Override
    public Reply handle(S3Call call) throws IOException {
        String name = call.bucketName();
        ObjectNames.checkBucket(name);
        XmlElement configuration = configuration(call);
        String location = location(call, configuration);
        Bytes tags = tags(call, configuration);
        Backend backend = call.backend();
        String owner = call.caller().ownerId();
        String asked = call.headers().first(OWNERSHIP);
        Ownership ownership = asked == null ? backend.ownership() : ownership(asked);
        AccessList list = list(call, ownership, owner);
        boolean locked = // older SDKs write True
                "true".equalsIgnoreCase(call.headers().first("x-amz-bucket-object-lock-enabled"));
        BucketReply reply =
                backend.metadata()
                        .execute(
                                new BucketCommand.CreateBucket(
                                        backend.commandId(),
                                        name,
                                        new BucketId(backend.ids().get()),
                                        owner,
                                        location,
                                        backend.nowMs().getAsLong(),
                                        locked,
                                        bucketLimit(call)));
        switch (reply) {
            case BucketReply.BucketRejected rejected ->
                    answerRejected(
                            call, name, rejected, new Asked(location, locked, asked, list, tags));
            // if the following steps fail, the bucket stays private to its owner
            case BucketReply.BucketDone done -> {
                BucketOwnership.set(call, done.row(), ownership);
                Bytes document = BucketAclDocument.of(list);
                if (document != null) {
                    BucketDocument.set(call, done.row(), BucketSetting.ACL, document);
                }
                if (tags != null) {
                    BucketDocument.set(call, done.row(), BucketSetting.TAGGING, tags);
                }
            }
        }
        return new Reply.Empty(200, Map.of("Location", "/" + name));
    }

    /**
 * Returns the maximum number of buckets that the caller may own; 0 for no limit, as for the root key.
 */
    private static long bucketLimit(S3Call call) {
        if (call.caller().root()) {
            return 0;
        }
        long own = call.backend().credentials().quota(call.caller().ownerId()).bucketCountMax();
        return own > 0 ? own : call.backend().bucketsPerUserMax();
    }

    /**
 * Throws, unless the caller already owns an equivalent bucket and re-creation is allowed.
 */
    private static void answerRejected(
            S3Call call, String name, BucketReply.BucketRejected rejected, Asked asked) {
        if (rejected.reason() != Rejection.BUCKET_EXISTS) {
            throw Failures.of(rejected.reason(), rejected.detail());
        }
        Metadata metadata = call.backend().metadata();
        BucketRow row = metadata.bucket(name).orElse(null);
        if (row == null
                || !row.owner().equals(call.caller().ownerId())
                // re-creation never changes an existing bucket's settings
                || !isAlike(BucketPolicies.acls(metadata, row), asked)) {
            throw S3Error.BUCKET_ALREADY_EXISTS.failure().with("BucketName", name);
        }
        Regions regions = call.backend().regions();
        boolean isElsewhere = !regions.named(row.location()).equals(regions.named(asked.location));
        boolean lacksTags =
                asked.tags != null
                        && metadata.setting(name, BucketSetting.TAGGING)
                                .filter(stored -> stored.document().equals(asked.tags))
                                .isEmpty();
        // the existing bucket may lack object lock, which is irreversible and not enabled implicitly
        if (asked.locked || lacksTags || isElsewhere || !regions.own().equals(LENIENT_REGION)) {
            throw S3Error.BUCKET_ALREADY_OWNED_BY_YOU.failure().with("BucketName", name);
        }
    }

    private static boolean isAlike(BucketAcls acls, Asked asked) {
        return (asked.ownership == null || acls.ownership() == Ownership.of(asked.ownership))
                && Set.copyOf(acls.list().grants()).equals(Set.copyOf(asked.list.grants()));
    }

    private static Ownership ownership(String name) {
        Ownership ownership = Ownership.of(name);
        if (ownership == null) {
            throw Parameters.invalid(OWNERSHIP, name, "Invalid x-amz-object-ownership header");
        }
        return ownership;
    }

    /**
 * Returns the ACL that the headers request, or the owner-only ACL by default.
 */
    private static AccessList list(S3Call call, Ownership ownership, String owner) {
        AccessList asked = AclHeaders.list(call.headers(), owner, owner);
        AccessList owners = AccessList.ofOwner(owner);
        if (asked != null && !asked.equals(owners) && !ownership.listsCount()) {
            throw S3Error.INVALID_BUCKET_ACL_WITH_OWNERSHIP.failure();
        }
        return asked == null ? owners : asked;
    }

    /**
 * Parses the request body. Returns an empty element if there is no body.
 */
    private static XmlElement configuration(S3Call call) throws IOException {
        boolean hasBody = call.body().lengthBytes() > 0 || call.body().showsItsEnd();
        byte[] document = hasBody ? call.document(DOCUMENT_BYTES_MAX) : new byte[0];
        return document.length == 0
                ? new XmlElement(ROOT, "", List.of())
                : XmlElement.parse(document, ROOT);
    }

    /**
 * Returns the tags as PutBucketTagging would store them, or null if there are none.
 */
    private static @Nullable Bytes tags(S3Call call, XmlElement configuration) {
        XmlElement listed = configuration.child("Tags");
        Map<String, String> tags =
                listed == null ? Map.of() : Tagging.parse(listed, Tagging.BUCKET_TAGS_MAX);
        if (tags.isEmpty()) {
            return null;
        }
        Need tagging = new Need(Action.PUT_BUCKET_TAGGING, null, null, false);
        if (call.access().denies(call.bucketName(), List.of(tagging))) {
            throw S3Error.ACCESS_DENIED.failure();
        }
        return Bytes.copyOf(Tagging.document(tags).getBytes(StandardCharsets.UTF_8));
    }

    /**
 * Returns the location constraint, or an empty string if none is given.
 */
    private static String location(S3Call call, XmlElement configuration) {
        @Nullable String location = configuration.childText("LocationConstraint");
        if (location == null || location.isBlank()) {
            return "";
        }
        if (!call.backend().regions().has(location.strip())) {
            throw S3Error.INVALID_LOCATION_CONSTRAINT
                    .failure()
                    .with("LocationConstraint", location.strip());
        }
        return location.strip();
    }
}
