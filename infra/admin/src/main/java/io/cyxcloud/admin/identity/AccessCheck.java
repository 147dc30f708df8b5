package io.cyxcloud.admin.identity;

import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.auth.BucketAccessCache;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.policy.core.BucketAccess;
import io.cyxcloud.s3.policy.core.BucketPolicy.Verdict;
import io.cyxcloud.s3.policy.core.GlobalConditionValues;
import io.cyxcloud.s3.policy.core.IdentityPolicyStore;
import io.cyxcloud.s3.policy.core.PolicyRequest;
import io.cyxcloud.s3.policy.core.Requester;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * Evaluates a user's access with the gateway's rules. Conditions see the caller's address and the
 * current time, and no S3 request values.
 */
record AccessCheck(Identities identities) {
    PolicyApi.AccessResult check(Caller caller, PolicyApi.AccessQuery query)
            throws IOException, InterruptedException {
        Action action =
                Action.named(query.action())
                        .orElseThrow(() ->
                                AdminException.invalid(
                                        "unknown action "
                                                + query.action()
                                                + "; expected one such as s3:GetObject"));
        String key = Objects.requireNonNullElse(query.key(), "");
        if (action.onObject() == key.isEmpty()) {
            throw AdminException.invalid(
                    query.action()
                            + (action.onObject()
                                    ? " needs an object key"
                                    : " applies to a bucket; omit the key"));
        }
        ObjectNames.checkBucket(query.bucket());
        Requester requester = query.name() == null ? Requester.ANONYMOUS : requester(query.name());
        String bucketName = action == Action.LIST_ALL_MY_BUCKETS ? "*" : query.bucket();
        PolicyRequest request =
                new PolicyRequest(
                        requester,
                        action,
                        PolicyRequest.arn(bucketName) + (key.isEmpty() ? "" : "/" + key),
                        new GlobalConditionValues(
                                caller.head(), requester, caller.peer(), caller.nowMs()));
        Verdict own = requester.policies().evaluate(request);
        if (own == Verdict.DENIED) {
            return new PolicyApi.AccessResult(
                    false, "A policy of the user or its groups denies it.");
        }
        if (action == Action.CREATE_BUCKET || action == Action.LIST_ALL_MY_BUCKETS) {
            return new PolicyApi.AccessResult(
                    query.name() != null,
                    "All users may do this unless a policy denies it. Anonymous callers may not.");
        }
        Metadata metadata = identities.cluster().metadata();
        BucketRow bucket =
                metadata.bucket(query.bucket())
                        .orElseThrow(() ->
                                AdminException.notFound("there is no bucket " + query.bucket()));
        BucketAccess access = BucketAccessCache.read(metadata, bucket);
        boolean owner = bucket.owner().equals(requester.ownerId());
        boolean allowed = access.allows(owner, List.of(request));
        Verdict shared =
                access.policy() == null ? Verdict.NO_MATCH : access.policy().evaluate(request);
        return new PolicyApi.AccessResult(
                allowed, allowed ? whyAllowed(owner, own, shared) : whyDenied(shared));
    }

    private static String whyAllowed(boolean owner, Verdict own, Verdict shared) {
        if (owner) {
            return "The user owns the bucket.";
        }
        if (own == Verdict.ALLOWED) {
            return "A policy of the user or its groups allows it.";
        }
        return shared == Verdict.ALLOWED
                ? "The bucket policy allows it."
                : "The bucket's ACL grants it.";
    }

    private static String whyDenied(Verdict shared) {
        return switch (shared) {
            case DENIED -> "The bucket policy denies it.";
            case ALLOWED ->
                    "The bucket policy cannot grant it: the action is the owner's, or public access is restricted.";
            case NO_MATCH -> "No policy allows it, and the user does not own the bucket.";
        };
    }

    /** Loads the user's current policies into a store of their own. */
    private Requester requester(String name) {
        EntityRow user = identities.row(Entity.user(name));
        List<EntityRow> rows = new ArrayList<>(List.of(user));
        user.groups()
                .forEach(group ->
                        identities.registry().entity(Entity.group(group)).ifPresent(rows::add));
        List<String> attached =
                rows.stream().flatMap(row -> row.attached().stream()).distinct().toList();
        attached.forEach(
                policy -> identities.registry().entity(Entity.policy(policy)).ifPresent(rows::add));
        IdentityPolicyStore store = new IdentityPolicyStore();
        rows.forEach(row ->
                store.apply(
                        new IdentityEvent.EntityChanged(new CommandId(UUID.randomUUID()), row, 0)));
        return new Requester(user.id(), name, "", store.ofUser(name), user.labels(), 0);
    }
}
