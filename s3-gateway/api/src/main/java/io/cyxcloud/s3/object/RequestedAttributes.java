package io.cyxcloud.s3.object;

import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.s3.encryption.BodyEncryption;
import io.cyxcloud.s3.lock.core.LockParser;
import io.cyxcloud.s3.protocol.core.ObjectHeaders;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.tagging.core.Tagging;

/** Reads the attributes of a new version or upload from its request. */
public final class RequestedAttributes {
    private RequestedAttributes() {}

    /**
     * Returns the attributes that the headers and the bucket's defaults set.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception if a header is invalid or not allowed
     */
    public static ObjectAttributes of(S3Call call, BodyEncryption key) {
        ObjectHeaders metadata = ObjectHeaders.of(call.headers());
        return new ObjectAttributes(
                call.storageClass(),
                metadata.system(),
                metadata.user(),
                Tagging.ofHeader(call.headers()),
                LockParser.retention(call.headers(), call.backend().nowMs().getAsLong()),
                LockParser.legalHold(call.headers()),
                ObjectAcls.ofNew(call),
                key.encryption());
    }
}
