package io.cyxcloud.s3.request;

import io.cyxcloud.events.bucket.BucketCommand.ConfigureBucket;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.placement.api.query.BucketReply;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.protocol.core.S3Error;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Handles GET, PUT and DELETE of a bucket configuration document.
 *
 * @param validator validates a request body and returns the document to store, or an empty string
 *     to remove the setting
 * @param whenAbsent returns the response body, or throws, if the bucket has no such document
 * @param putStatus the HTTP status of a successful PUT
 */
public record BucketSettingHandler(
        BucketSetting setting,
        Function<byte[], String> validator,
        Function<S3Call, String> whenAbsent,
        int putStatus)
        implements OperationHandler {
    private static final int DOCUMENT_BYTES_MAX = 128 << 10;

    /** Limits the attempts when concurrent changes to the same bucket conflict. */
    private static final int ATTEMPTS_MAX = 20;

    @Override
    public Reply handle(S3Call call) throws IOException {
        BucketRow bucket = call.bucketRow();
        return switch (call.head().method()) {
            case "PUT" -> {
                String document = validator.apply(call.document(DOCUMENT_BYTES_MAX));
                set(
                        call,
                        bucket,
                        setting,
                        document.isEmpty()
                                ? null
                                : Bytes.copyOf(document.getBytes(StandardCharsets.UTF_8)));
                yield Reply.empty(putStatus);
            }
            case "DELETE" -> {
                set(call, bucket, setting, null);
                yield Reply.empty(204);
            }
            default ->
                    Reply.xml(
                            call.backend()
                                    .metadata()
                                    .setting(bucket.name(), setting)
                                    .map(row -> text(row.document()))
                                    .orElseGet(() -> whenAbsent.apply(call)));
        };
    }

    /**
     * Stores a bucket setting.
     *
     * @param document the new value, or null to remove the setting
     */
    public static void set(
            S3Call call, BucketRow bucket, BucketSetting setting, @Nullable Bytes document) {
        set(call, bucket, setting, document, List.of());
    }

    /**
     * Stores a bucket setting, and indexes the bucket under these keys while it has the setting.
     */
    public static void set(
            S3Call call,
            BucketRow bucket,
            BucketSetting setting,
            @Nullable Bytes document,
            List<String> indexKeys) {
        Backend backend = call.backend();
        var _ =
                S3ErrorMapper.done(
                        backend.metadata()
                                .execute(
                                        new ConfigureBucket(
                                                backend.commandId(),
                                                bucket.name(),
                                                setting,
                                                document,
                                                backend.nowMs().getAsLong(),
                                                bucket.bucket(),
                                                null,
                                                indexKeys,
                                                call.origin())));
    }

    /**
     * Changes part of a setting with compare-and-set, so that no concurrent change is lost.
     *
     * @param indexKeys index the bucket while it has the setting
     * @param next reads the setting of a bucket and returns its new value, or empty to remove it
     * @throws io.cyxcloud.s3.protocol.core.S3Exception OperationAborted if every attempt conflicts
     */
    public static void update(
            S3Call call,
            BucketRow first,
            BucketSetting setting,
            List<String> indexKeys,
            Function<BucketRow, Optional<Bytes>> next) {
        Backend backend = call.backend();
        BucketRow bucket = first;
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            BucketReply reply =
                    backend.metadata()
                            .execute(
                                    new ConfigureBucket(
                                            backend.commandId(),
                                            bucket.name(),
                                            setting,
                                            next.apply(bucket).orElse(null),
                                            backend.nowMs().getAsLong(),
                                            bucket.bucket(),
                                            bucket.lastCommand(),
                                            indexKeys,
                                            call.origin()));
            if (!(reply instanceof BucketReply.BucketRejected rejected)
                    || rejected.reason() != Rejection.PRECONDITION_FAILED) {
                var _ = S3ErrorMapper.done(reply);
                return;
            }
            bucket = call.bucketRow();
        }
        throw S3Error.OPERATION_ABORTED.failure();
    }

    private static String text(Bytes document) {
        return new String(document.toArray(), StandardCharsets.UTF_8);
    }
}
