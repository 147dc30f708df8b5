package io.cyxcloud.s3.handlers;

import io.cyxcloud.s3.core.XmlWriter;

/**
 * Handles GetBucketLocation. An empty constraint means us-east-1.
 */
final class GetBucketLocation implements OperationHandler {
    private static final String DEFAULT_REGION = "us-east-1";

    @Override
    public Reply handle(S3Call call) {
        String region = call.backend().regions().regionOf(call.bucketRow().location());
        return Reply.xml(
                XmlWriter.textDocument(
                        "LocationConstraint", region.equals(DEFAULT_REGION) ? "" : region));
    }
}
