package io.cyxcloud.s3.bucket;

import io.cyxcloud.s3.operations.core.S3Api;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;

/**
 * Handles reads of unsupported bucket settings. Responds as S3 does for a setting that was never
 * configured.
 */
public final class GetBucketSetting implements OperationHandler {
    @Override
    public Reply handle(S3Call call) {
        var _ = call.bucketRow();
        String setting = S3Api.subresource(call.query());
        return switch (setting == null ? "" : setting) {
            case "abac" ->
                    Reply.xml(XmlWriter.document("AbacStatus").text("Status", "Disabled").finish());
            case "accelerate" -> document("AccelerateConfiguration");
            case "requestPayment" ->
                    Reply.xml(
                            XmlWriter.document("RequestPaymentConfiguration")
                                    .text("Payer", "BucketOwner")
                                    .finish());

            default -> throw S3Error.NOT_IMPLEMENTED.failure();
        };
    }

    private static Reply document(String root) {
        return Reply.xml(XmlWriter.document(root).finish());
    }
}
