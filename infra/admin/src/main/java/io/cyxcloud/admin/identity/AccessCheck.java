package io.cyxcloud.admin.identity;

import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.s3.auth.BucketAccessCache;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.policy.core.BucketAccess;
import io.cyxcloud.s3.policy.core.BucketAccess.Reason;
import io.cyxcloud.s3.policy.core.GlobalConditionValues;
import io.cyxcloud.s3.policy.core.IdentityPolicies;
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
        if (requester.labels().disabled()) {
            return new PolicyApi.AccessResult(false, "The user is disabled.");
        }
        String bucketName = action == Action.LIST_ALL_MY_BUCKETS ? "*" : query.bucket();
        PolicyRequest request =
                new PolicyRequest(
                        requester,
                        action,
                        PolicyRequest.arn(bucketName) + (key.isEmpty() ? "" : "/" + key),
                        new GlobalConditionValues(
                                caller.head(), requester, caller.peer(), caller.nowMs()));
        if (action == Action.CREATE_BUCKET || action == Action.LIST_ALL_MY_BUCKETS) {
            return result(
                    query.name() == null
                            ? Reason.NO_ALLOW
                            : BucketAccess.decideWithoutBucket(request));
        }
        Metadata metadata = identities.cluster().metadata();
        BucketRow bucket =
                metadata.bucket(query.bucket())
                        .orElseThrow(() ->
                                AdminException.notFound("there is no bucket " + query.bucket()));
        BucketAccess access = BucketAccessCache.read(metadata, bucket);
        Reason reason = access.decide(bucket.owner().equals(requester.account()), request);
        IdentityPolicies policies = requester.policies();
        if (!reason.allows()
                && policies.evaluate(request) != policies.evaluate(request, access.forkSources())) {
            return new PolicyApi.AccessResult(
                    false,
                    "A policy of the user or its groups withholds it in a source of this fork: "
                            + String.join(", ", access.forkSources())
                            + ".");
        }
        return result(reason);
    }

    private static PolicyApi.AccessResult result(Reason reason) {
        return new PolicyApi.AccessResult(reason.allows(), reason.text());
    }

    /** Loads the user's current policies into a store of their own. */
    private Requester requester(String name) {
        UserRow found = identities.user(name);
        EntityRow user = identities.row(found);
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
        return new Requester(
                found.ownerId(),
                found.account(RootCredentials.OWNER_ID),
                name,
                "",
                store.ofUser(name),
                user.labels(),
                0,
                false);
    }
}
