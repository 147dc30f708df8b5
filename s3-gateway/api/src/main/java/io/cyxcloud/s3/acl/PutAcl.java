package io.cyxcloud.s3.acl;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.acl.core.AclHeaders;
import io.cyxcloud.s3.acl.core.AclParser;
import io.cyxcloud.s3.acl.core.BucketAclDocument;
import io.cyxcloud.s3.auth.BucketAccessCache;
import io.cyxcloud.s3.object.ObjectAcls;
import io.cyxcloud.s3.object.ObjectReads;
import io.cyxcloud.s3.policy.core.BucketAcls;
import io.cyxcloud.s3.policy.core.Sharing;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.BucketSettingHandler;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.ReadThrough;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.S3ErrorMapper;
import io.cyxcloud.s3.request.VersionParameter;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Handles PutBucketAcl and PutObjectAcl. */
public final class PutAcl implements OperationHandler {
    private static final int DOCUMENT_BYTES_MAX = 64 << 10;

    @Override
    public Reply handle(S3Call call) throws IOException {
        return call.resource().key() == null ? putBucketAcl(call) : putObjectAcl(call);
    }

    private static Reply putBucketAcl(S3Call call) throws IOException {
        BucketRow bucket = call.bucketRow();
        BucketAcls acls = BucketAccessCache.acls(call.backend().metadata(), bucket);
        Acl acl = requestedAcl(call, acls, bucket.owner());
        BucketSettingHandler.set(
                call,
                bucket,
                BucketSetting.ACL,
                BucketAclDocument.encode(acl),
                Sharing.indexKeys(acl));
        return Reply.empty(200);
    }

    private static Reply putObjectAcl(S3Call call) throws IOException {
        VersionParameter.Found found = ObjectReads.lookup(call);
        BucketAcls acls = call.acls();
        String owner = acls.ownerOf(found.row().version().attributes().acl());
        Acl acl = requestedAcl(call, acls, owner);
        if (ReadThrough.of(call).isPresent()) { // The command must name the id of the local copy.
            ReadThrough.pull(call);
            found = ObjectReads.lookup(call);
            if (!acls.ownerOf(found.row().version().attributes().acl()).equals(owner)) {
                throw S3Error.SLOW_DOWN.failure("The object was changed concurrently. Try again.");
            }
        }
        Backend backend = call.backend();
        var _ =
                S3ErrorMapper.accepted(
                        call.execute(
                                new ObjectCommand.SetObjectAcl(
                                        backend.commandId(),
                                        call.bucket(),
                                        call.key(),
                                        VersionParameter.of(call.query()),
                                        found.row().version().id(),
                                        ObjectAcls.toStored(acl, acls),
                                        backend.nowMs().getAsLong())));
        return new Reply.Empty(200, found.header());
    }

    /** Reads the requested ACL from either the headers or the body. */
    private static Acl requestedAcl(S3Call call, BucketAcls acls, String owner) throws IOException {
        byte[] document = call.document(DOCUMENT_BYTES_MAX);
        if (!acls.ownership().aclsEnabled()) {
            throw S3Error.ACCESS_CONTROL_LIST_NOT_SUPPORTED.failure();
        }
        @Nullable Acl fromHeaders = AclHeaders.acl(call.headers(), owner, acls.owner());
        if (fromHeaders != null && document.length > 0) {
            throw S3Error.UNEXPECTED_CONTENT.failure();
        }
        if (fromHeaders == null && document.length == 0) {
            throw S3Error.MISSING_SECURITY_HEADER.failure().with("MissingHeaderName", "x-amz-acl");
        }
        Acl acl = fromHeaders == null ? AclParser.parse(document, owner) : fromHeaders;
        ObjectAcls.requireAllowed(call, call.bucketName(), acl.grants());
        return acl;
    }
}
