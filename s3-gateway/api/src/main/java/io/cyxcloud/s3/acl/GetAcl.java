package io.cyxcloud.s3.acl;

import io.cyxcloud.events.object.Acl;
import io.cyxcloud.s3.acl.core.AclParser;
import io.cyxcloud.s3.auth.BucketAccessCache;
import io.cyxcloud.s3.object.ObjectAcls;
import io.cyxcloud.s3.object.ObjectReads;
import io.cyxcloud.s3.policy.core.BucketAcls;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.VersionParameter;
import java.util.Map;

/** Handles GetBucketAcl and GetObjectAcl. Returns the owner-only ACL if ACLs are disabled. */
public final class GetAcl implements OperationHandler {
    @Override
    public Reply handle(S3Call call) {
        if (call.resource().key() == null) {
            return document(call, ofBucket(call), Map.of());
        }
        VersionParameter.Found found = ObjectReads.lookup(call);
        Acl acl = ObjectAcls.effectiveAcl(found.row().version(), call.acls());
        return document(call, acl, found.header());
    }

    private static Acl ofBucket(S3Call call) {
        BucketAcls acls = BucketAccessCache.acls(call.backend().metadata(), call.bucketRow());
        return acls.ownership().aclsEnabled() ? acls.acl() : Acl.ofOwner(acls.owner());
    }

    private static Reply document(S3Call call, Acl acl, Map<String, String> headers) {
        String document = AclParser.document(acl, call.backend().credentials()::owner);
        return new Reply.Document(200, headers, document);
    }
}
