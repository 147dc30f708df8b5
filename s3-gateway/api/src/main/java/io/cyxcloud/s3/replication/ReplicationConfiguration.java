package io.cyxcloud.s3.replication;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.value.ReplicationState;
import io.cyxcloud.events.value.ReplicationStatus;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.s3.auth.RequiredPermission;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.replication.core.ReplicationRules;
import io.cyxcloud.s3.request.BucketSettingHandler;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Handles GetBucketReplication, PutBucketReplication and DeleteBucketReplication. */
public final class ReplicationConfiguration implements OperationHandler {
    @Override
    public Reply handle(S3Call call) throws IOException {
        Reply reply =
                new BucketSettingHandler(
                                BucketSetting.REPLICATION,
                                document -> checked(call, document),
                                _ -> {
                                    throw S3Error.NO_SUCH_REPLICATION_CONFIGURATION
                                            .failure()
                                            .with("BucketName", call.bucketName());
                                },
                                200)
                        .handle(call);
        // minio-go reports S3's 204 for a deletion as a failure
        return call.head().isFromMinioClient() ? reply.withStatus(200) : reply;
    }

    /** Returns the permissions that a client would need to copy what replication sends. */
    public static List<RequiredPermission> reads(String prefix) {
        return RequiredPermission.onEveryKey(
                prefix,
                Action.GET_OBJECT,
                Action.GET_OBJECT_VERSION,
                Action.GET_OBJECT_TAGGING,
                Action.GET_OBJECT_VERSION_TAGGING,
                Action.GET_OBJECT_ANNOTATION,
                Action.GET_OBJECT_VERSION_ANNOTATION);
    }

    /** Returns the bucket name in the parameters of a replication job. */
    private static String targetBucket(JobRow job) {
        return Json.parse(job.spec().parameters(), JsonNode.class).path("bucket").asText();
    }

    private static String checked(S3Call call, byte[] document) {
        String text = new String(document, StandardCharsets.UTF_8);
        if (!Arrays.equals(text.getBytes(StandardCharsets.UTF_8), document)) {
            throw S3Error.MALFORMED_XML.failure("The document must be in UTF-8.");
        }
        ReplicationRules rules = ReplicationRules.parse(document);
        BucketRow bucket = call.bucketRow();
        for (ReplicationRules.Rule rule : rules.enabled()) {
            if (!call.authorizer().allows(bucket, reads(rule.prefix()))) {
                throw S3Error.ACCESS_DENIED.failure(
                        "Access Denied. A rule needs permission to read every version with its prefix, with tags and annotations.");
            }
        }
        String destination = rules.bucket();
        if (call.backend()
                .metadata()
                .job(JobKind.REPLICATION.id(call.bucketName()))
                .filter(job -> targetBucket(job).equals(destination))
                .isEmpty()) {
            throw S3Error.INVALID_REQUEST.failure(
                    "The destination is not this bucket's target. An operator must register it with 'cyxcloud replication add'.");
        }
        return text;
    }

    /** Returns the value of {@code x-amz-replication-status}, if the object has one. */
    public static Optional<ReplicationStatus> status(S3Call call, ObjectRow row) {
        ReplicationStatus status = ReplicationState.orNone(row.replication()).status();
        return switch (status) {
            case EXCLUDED -> Optional.empty();
            // The partition queues every version, and leaves the filters to the worker.
            case PENDING ->
                    call.backend()
                            .metadata()
                            .setting(call.bucketName(), BucketSetting.REPLICATION)
                            .flatMap(rules ->
                                    ReplicationRules.parse(rules.document().toArray())
                                            .forObject(
                                                    call.key(), row.version().attributes().tags()))
                            .map(_ -> status);
            case COMPLETED, FAILED, REPLICA -> Optional.of(status);
        };
    }
}
