package io.cyxcloud.s3.bucket;

import io.cyxcloud.s3.operations.core.S3Api;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import java.io.IOException;

/**
 * Handles PutBucketRequestPayment, PutBucketAccelerateConfiguration and PutBucketAbac. The bucket
 * owner always pays, and the other two are always off. Setting those values is a no-op; the
 * alternatives return NotImplemented.
 */
public final class PutBucketSetting implements OperationHandler {
    private static final int DOCUMENT_BYTES_MAX = 4 << 10;

    @Override
    public Reply handle(S3Call call) throws IOException {
        var _ = call.bucketRow();
        byte[] document = call.document(DOCUMENT_BYTES_MAX);
        return switch (String.valueOf(S3Api.subresource(call.query()))) {
            case "abac" ->
                    acceptDefaultOnly(document, "AbacStatus", "Status", "Disabled", "Enabled");
            case "accelerate" ->
                    acceptDefaultOnly(
                            document, "AccelerateConfiguration", "Status", "Suspended", "Enabled");
            default ->
                    acceptDefaultOnly(
                            document,
                            "RequestPaymentConfiguration",
                            "Payer",
                            "BucketOwner",
                            "Requester");
        };
    }

    private static Reply acceptDefaultOnly(
            byte[] document, String root, String name, String supported, String unsupported) {
        String requested = XmlElement.parse(document, root).childText(name);
        if (supported.equals(requested)) {
            return Reply.empty(200);
        }
        throw unsupported.equals(requested)
                ? S3Error.NOT_IMPLEMENTED.failure()
                : S3Error.MALFORMED_XML.failure();
    }
}
