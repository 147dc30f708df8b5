package io.cyxcloud.s3.lifecycle;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.bucket.LifecycleRule;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.client.LifecycleDocument;
import io.cyxcloud.s3.auth.RequiredPermission;
import io.cyxcloud.s3.lifecycle.core.LifecycleFormatter;
import io.cyxcloud.s3.lifecycle.core.LifecycleParser;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.BucketSettingHandler;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.versioning.BucketVersioningHandler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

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
        // A rule that stays as it is was authorized when it was added.
        List<LifecycleRule> kept = stored(call).map(Lifecycle::rules).orElse(List.of());
        call.requireDelegable(
                lifecycle.rules().stream()
                        .filter(rule -> rule.enabled() && !kept.contains(rule))
                        .flatMap(rule -> deletes(rule).stream())
                        .distinct()
                        .toList());
        BucketSettingHandler.set(
                call, bucket, BucketSetting.LIFECYCLE, LifecycleDocument.of(lifecycle));
        return Reply.empty(200).with(minimum(lifecycle));
    }

    /** Returns the permissions that a client would need for the deletes of a rule. */
    private static List<RequiredPermission> deletes(LifecycleRule rule) {
        List<Action> actions = new ArrayList<>();
        switch (rule.expiration()) {
            case null -> {}
            case LifecycleRule.AfterDays _, LifecycleRule.OnDate _ ->
                    actions.add(Action.DELETE_OBJECT);
            case LifecycleRule.ExpiredDeleteMarkers markers -> {
                if (markers.removed()) {
                    actions.add(Action.DELETE_OBJECT_VERSION);
                }
            }
        }
        if (rule.noncurrentDays() > 0) {
            actions.add(Action.DELETE_OBJECT_VERSION);
        }
        if (rule.abortDays() > 0) {
            actions.add(Action.ABORT_MULTIPART_UPLOAD);
        }
        return RequiredPermission.onEveryKey(
                Objects.requireNonNullElse(rule.filter().prefix(), ""),
                actions.toArray(Action[]::new));
    }

    private static Optional<Lifecycle> stored(S3Call call) {
        return call.backend()
                .metadata()
                .setting(call.bucketName(), BucketSetting.LIFECYCLE)
                .map(row -> LifecycleDocument.read(row.document()));
    }

    private static Reply get(S3Call call) {
        // ensures that the returned rules are in effect on all partitions
        var _ = BucketVersioningHandler.rules(call);
        Lifecycle lifecycle =
                stored(call)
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
