package io.cyxcloud.s3.lifecycle;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.client.LifecycleDocument;
import io.cyxcloud.s3.lifecycle.core.LifecycleFormatter;
import io.cyxcloud.s3.lifecycle.core.LifecycleParser;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.BucketSettingHandler;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.versioning.BucketVersioningHandler;
import java.io.IOException;
import java.util.Map;

/**
 * Handles GetBucketLifecycleConfiguration, PutBucketLifecycleConfiguration and
 * DeleteBucketLifecycle. Once a change is acknowledged, the previous rules expire nothing more.
 */
public final class LifecycleConfiguration implements OperationHandler {
    /** 1,000 typical rules take a quarter of this. */
    private static final int DOCUMENT_BYTES_MAX = 1 << 20;

    @Override
    public Reply handle(S3Call call) throws IOException {
        return switch (call.head().method()) {
            case "PUT" -> put(call, call.bucketRow());
            case "DELETE" -> {
                BucketSettingHandler.set(call, call.bucketRow(), BucketSetting.LIFECYCLE, null);
                yield Reply.empty(204);
            }
            default -> get(call);
        };
    }

    private static Reply put(S3Call call, BucketRow bucket) throws IOException {
        Backend backend = call.backend();
        Lifecycle lifecycle =
                new LifecycleParser(backend.ids())
                        .parse(
                                call.document(DOCUMENT_BYTES_MAX),
                                call.headers().first(LifecycleParser.MINIMUM_HEADER),
                                backend.lifecycleDayMs());
        BucketSettingHandler.set(
                call, bucket, BucketSetting.LIFECYCLE, LifecycleDocument.of(lifecycle));
        return Reply.empty(200).with(minimum(lifecycle));
    }

    private static Reply get(S3Call call) {
        // ensures that the returned rules are in effect on all partitions
        var _ = BucketVersioningHandler.rules(call);
        Lifecycle lifecycle =
                call.backend()
                        .metadata()
                        .setting(call.bucketName(), BucketSetting.LIFECYCLE)
                        .map(row -> LifecycleDocument.read(row.document()))
                        .orElseThrow(() ->
                                S3Error.NO_SUCH_LIFECYCLE_CONFIGURATION
                                        .failure()
                                        .with("BucketName", call.bucketName()));
        return Reply.xml(LifecycleFormatter.document(lifecycle)).with(minimum(lifecycle));
    }

    private static Map<String, String> minimum(Lifecycle lifecycle) {
        return Map.of(
                LifecycleParser.MINIMUM_HEADER,
                LifecycleParser.name(lifecycle.transitionMinimum()));
    }
}
