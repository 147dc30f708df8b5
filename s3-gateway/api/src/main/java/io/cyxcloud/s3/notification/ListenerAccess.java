package io.cyxcloud.s3.notification;

import io.cyxcloud.events.notification.NotificationRule;
import io.cyxcloud.events.notification.ObjectNotification;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.BucketState;
import io.cyxcloud.placement.api.row.DeletedBucket;
import io.cyxcloud.s3.auth.BucketAccessCache;
import io.cyxcloud.s3.auth.RequestAuthorizer;
import io.cyxcloud.s3.auth.RequiredPermission;
import io.cyxcloud.s3.auth.core.Authentication;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.request.S3Call;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;

/**
 * Decides what one listener may see, under the current credentials and policies. An event shows
 * what a listing does, so a Deny of that listing applies too. Used by the request's thread.
 */
final class ListenerAccess {
    private static final int BUCKETS_MAX = 100;

    private final S3Call call;
    private final Metadata metadata;
    private final RequiredPermission onBucket;
    private final RequiredPermission onAll;
    private final RequiredPermission listing;

    /**
     * The buckets that were visible last. This decides for a deleted one that has left the history.
     */
    private final SequencedSet<BucketId> visible = new LinkedHashSet<>();

    /** The rows read since the last refresh. A cached one could be that of a deleted bucket. */
    private final Map<String, Optional<BucketRow>> rows = new HashMap<>();

    /** The deleted buckets whose rules were evaluated since the last refresh. */
    private final Set<BucketId> deleted = new HashSet<>();

    private RequestAuthorizer authorizer;

    ListenerAccess(S3Call call) {
        String prefix = Objects.toString(call.query().first("prefix"), "");
        this.call = call;
        this.metadata = call.backend().metadata();
        this.authorizer = call.authorizer();
        this.onBucket = RequiredPermission.forListing(Action.LISTEN_BUCKET_NOTIFICATION, prefix);
        this.onAll = RequiredPermission.forListing(Action.LISTEN_NOTIFICATION, prefix);
        this.listing = RequiredPermission.forListing(prefix);
    }

    /**
     * Looks up the sender again, and returns whether the request is still allowed. It outlasts its
     * bucket, whose last events arrive after the deletion.
     */
    boolean refresh() {
        rows.clear();
        deleted.clear();
        long nowMs = call.backend().nowMs().getAsLong();
        Authentication sender = call.signature();
        try {
            if (sender instanceof Authentication.Signed signed) {
                Credential now =
                        call.backend()
                                .credentials()
                                .require(
                                        call.caller().accessKey(),
                                        call.headers().first("x-amz-security-token"),
                                        nowMs);
                if (!now.secretKey().equals(call.caller().secretKey())) {
                    return false;
                }
                sender = new Authentication.Unchained(now, signed.method(), signed.payload());
            }
            authorizer = authorizer.at(sender, nowMs);
            return call.target() == null
                    ? !authorizer.denies("*", List.of(onAll))
                    : row(call.bucketName()).map(row -> maySee(row, authorizer)).orElse(true);
        } catch (S3Exception e) {
            return false;
        }
    }

    /** Returns a change as the listener may see it; empty if it may not. */
    Optional<ObjectNotification> view(LoggedChange change, NotificationRule rule) {
        BucketRow bucket =
                row(change.origin().bucketName())
                        .filter(row -> row.bucket().equals(change.bucket()))
                        .orElse(null);
        if (bucket == null) {
            return maySeeDeleted(change)
                    ? Optional.of(change.notification(rule, "", false))
                    : Optional.empty();
        }
        if (!maySee(bucket, authorizer)) {
            return Optional.empty();
        }
        var read =
                RequiredPermission.onObject(Action.GET_OBJECT, change.key(), null)
                        .withTags(change.attributes().tags());
        return Optional.of(
                change.notification(
                        rule, bucket.owner(), authorizer.allows(bucket, List.of(read))));
    }

    private Optional<BucketRow> row(String name) {
        return rows.computeIfAbsent(name, _ -> metadata.bucket(name).filter(this::remains));
    }

    /** A deletion can remove the granting policy just after the row was read. */
    private boolean remains(BucketRow row) {
        return row.state() instanceof BucketState.BucketActive
                || maySee(row, authorizer)
                || metadata.bucket(row.name()).isPresent();
    }

    private boolean maySeeDeleted(LoggedChange change) {
        if (!call.isAnonymous() && call.caller().root()) {
            return true;
        }
        if (deleted.add(change.bucket())) {
            for (DeletedBucket one : metadata.deletedBucketsNamed(change.origin().bucketName())) {
                if (one.row().bucket().equals(change.bucket())) {
                    var policies = new BucketAccessCache(metadata.withSettingsOf(one));
                    return maySee(one.row(), authorizer.withPolicies(policies));
                }
            }
        }
        return visible.contains(change.bucket());
    }

    private boolean maySee(BucketRow bucket, RequestAuthorizer rules) {
        RequiredPermission own = call.target() == null ? onAll : onBucket;
        boolean allowed =
                rules.allows(bucket, List.of(own))
                        && !rules.isDenied(bucket, List.of(onBucket, listing));
        visible.remove(bucket.bucket());
        if (allowed && visible.add(bucket.bucket()) && visible.size() > BUCKETS_MAX) {
            visible.removeFirst();
        }
        return allowed;
    }
}
