package io.cyxcloud.s3.bucket;

import io.cyxcloud.s3.policy.core.PolicyRequest;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import java.util.Map;

/** Handles HeadBucket. */
public final class HeadBucket implements OperationHandler {
    /** Lets another cluster see that this target of a replication is a CyxCloud bucket. */
    public static final String ID_HEADER = "x-cyx-bucket-id";

    @Override
    public Reply handle(S3Call call) {
        String region = call.backend().regions().regionOf(call.bucketRow().location());
        return new Reply.Empty(
                200,
                Map.of(
                        "x-amz-bucket-region",
                        region,
                        "x-amz-bucket-arn",
                        PolicyRequest.arn(call.bucketName()),
                        "x-amz-access-point-alias",
                        "false",
                        ID_HEADER,
                        call.bucket().toString(),
                        "Content-Type",
                        "application/xml"));
    }
}
