package io.cyxcloud.s3.notification;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.notification.BucketNotifications;
import io.cyxcloud.events.notification.NotificationRule;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.client.NotificationDocument;
import io.cyxcloud.s3.auth.RequiredPermission;
import io.cyxcloud.s3.notification.core.NotificationFormatter;
import io.cyxcloud.s3.notification.core.NotificationParser;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.BucketSettingHandler;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.versioning.BucketVersioningHandler;
import java.io.IOException;
import java.util.List;
import java.util.Objects;

/**
 * Handles GetBucketNotificationConfiguration and PutBucketNotificationConfiguration. Once a change
 * is acknowledged, later writes emit notifications under the new rules.
 */
public final class NotificationConfiguration implements OperationHandler {
    private static final int DOCUMENT_BYTES_MAX = 256 << 10;

    @Override
    public Reply handle(S3Call call) throws IOException {
        return call.head().method().equals("PUT") ? put(call, call.bucketRow()) : get(call);
    }

    private static Reply put(S3Call call, BucketRow bucket) throws IOException {
        Backend backend = call.backend();
        List<NotificationRule> rules =
                new NotificationParser(name -> hasTarget(backend, name), backend.ids())
                        .parse(call.document(DOCUMENT_BYTES_MAX));
        // A message has what a listing shows.
        call.requireDelegable(
                rules.stream()
                        .map(rule -> Objects.requireNonNullElse(rule.prefix(), ""))
                        .map(RequiredPermission::forListing)
                        .toList());
        // MinIO's messages also have the object's metadata.
        rules.stream()
                .filter(NotificationRule::isMinio)
                .map(rule -> Objects.requireNonNullElse(rule.prefix(), ""))
                .forEach(prefix ->
                        call.requireDelegable(
                                RequiredPermission.onEveryKey(prefix, Action.GET_OBJECT)));
        BucketSettingHandler.set(
                call,
                bucket,
                BucketSetting.NOTIFICATION,
                rules.isEmpty()
                        ? null
                        : NotificationDocument.of(
                                new BucketNotifications(bucket.name(), bucket.owner(), rules)));
        return Reply.empty(200);
    }

    private static boolean hasTarget(Backend backend, String name) {
        return backend.notificationTargets().contains(name)
                || backend.metadata().job(TargetAddress.ROW_PREFIX + name).isPresent();
    }

    private static Reply get(S3Call call) {
        // ensures that the returned rules are in effect on all partitions
        var _ = BucketVersioningHandler.rules(call);
        List<NotificationRule> rules =
                call.backend()
                        .metadata()
                        .setting(call.bucketName(), BucketSetting.NOTIFICATION)
                        .map(row -> NotificationDocument.read(row.document()).rules())
                        .orElse(List.of());
        return Reply.xml(NotificationFormatter.document(rules));
    }
}
