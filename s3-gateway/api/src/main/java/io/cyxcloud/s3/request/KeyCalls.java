package io.cyxcloud.s3.request;

import io.cyxcloud.s3.auth.AuthorizedBucket;
import io.cyxcloud.s3.auth.RequestAuthorizer;
import io.cyxcloud.s3.operations.core.ApiRequest;
import io.cyxcloud.s3.operations.core.S3Api;
import io.cyxcloud.s3.protocol.core.Addressing;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.UriCodec;

/** Splits a request that covers many keys into the requests that it stands for. Thread-safe. */
public final class KeyCalls {
    private KeyCalls() {}

    /**
     * Returns a request of the same sender for one key of the same bucket, authorized as if it had
     * been sent. The caller must not read its body, which is the parent's.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception AccessDenied, NoSuchBucket, or the error for
     *     an invalid header
     */
    public static S3Call derive(
            S3Call parent, String method, String key, Query query, Headers headers) {
        String bucket = parent.bucketName();
        var resource = new Addressing.Resource(bucket, key);
        String path = "/" + bucket + "/" + UriCodec.encodePath(key);
        ApiRequest request = S3Api.resolve(new RequestHead(method, path, query, headers), resource);
        RequestAuthorizer authorizer = parent.authorizer().withHead(request.head());
        var target =
                new AuthorizedBucket(
                        parent.backend().metadata(),
                        authorizer,
                        bucket,
                        headers.first(S3Call.EXPECTED_OWNER),
                        RequiredPermissions.of(request, key, parent.backend()));
        var _ = target.id();
        request.api().checkHeaders(request.head().headers(), 0);
        return new S3Call(
                request.api(),
                request.head(),
                resource,
                parent.signature(),
                parent.body(),
                parent.backend(),
                authorizer,
                target,
                parent.encryption(),
                parent.defaultClasses(),
                parent.quotas(),
                parent.context());
    }
}
