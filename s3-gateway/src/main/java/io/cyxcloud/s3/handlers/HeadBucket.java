package io.cyxcloud.s3.handlers;

import java.util.Map;

/**
 * Handles HeadBucket.
 */
final class HeadBucket implements OperationHandler {
    @Override
    public Reply handle(S3Call call) {
        String region = call.backend().regions().regionOf(call.bucketRow().location());
        return new Reply.Empty(
                200,
                Map.of(
                        "x-amz-bucket-region",
                        region,
                        "x-amz-access-point-alias",
                        "false",
                        "Content-Type",
                        "application/xml"));
    }
}
