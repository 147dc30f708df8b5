package io.cyxcloud.s3.object;

import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.s3.encryption.BodyEncryption;
import io.cyxcloud.s3.lock.core.LockParser;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.ObjectHeaders;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.request.ImportHeaders;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.tagging.core.Tagging;

/** Reads the attributes of a new version or upload from its request. */
public final class RequestedAttributes {
    /** The header that asks to unpack a tar archive. */
    public static final String AUTO_EXTRACT = "x-amz-meta-snowball-auto-extract";

    private RequestedAttributes() {}

    /** Returns whether a request asks to unpack its body. For an import, the marker is metadata. */
    public static boolean isArchive(Headers headers) {
        return Boolean.parseBoolean(headers.first(AUTO_EXTRACT))
                && !headers.has(ImportHeaders.TIME);
    }

    /**
     * Returns the attributes that the headers and the bucket's defaults set.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception if a header is invalid or not allowed
     */
    public static ObjectAttributes of(S3Call call, BodyEncryption key) {
        if (isArchive(call.headers())) {
            throw S3Error.NOT_IMPLEMENTED
                    .failure(
                            "An archive is unpacked only by a single PUT that is not presigned."
                                    + " Send it that way (mc: --disable-multipart), or remove "
                                    + AUTO_EXTRACT
                                    + ".")
                    .with("Header", AUTO_EXTRACT);
        }
        ObjectHeaders metadata = ObjectHeaders.of(call.headers());
        return new ObjectAttributes(
                call.storageClass(),
                metadata.system(),
                metadata.user(),
                Tagging.ofHeader(call.headers()),
                LockParser.retention(call.headers(), call.backend().nowMs().getAsLong()),
                LockParser.legalHold(call.headers()),
                ObjectAcls.ofNew(call),
                key.encryption(),
                "OFF".equals(call.headers().first(LockParser.HOLD_HEADER)));
    }
}
