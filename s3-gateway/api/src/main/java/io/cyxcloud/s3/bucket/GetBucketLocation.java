package io.cyxcloud.s3.bucket;

import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;

/** Handles GetBucketLocation. An empty constraint means us-east-1. */
public final class GetBucketLocation implements OperationHandler {
    private static final String DEFAULT_REGION = "us-east-1";

    @Override
    public Reply handle(S3Call call) {
        String region = call.backend().regions().regionOf(call.bucketRow().location());
        return Reply.xml(
                XmlWriter.textDocument(
                        "LocationConstraint", region.equals(DEFAULT_REGION) ? "" : region));
    }
}
