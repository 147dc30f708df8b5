package io.cyxcloud.s3.iam;

import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.EntityLabels;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityReply;
import io.cyxcloud.events.identity.IdentityReply.IdentityRejected;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.policy.core.AccountId;
import io.cyxcloud.s3.policy.core.BucketPolicy.Verdict;
import io.cyxcloud.s3.policy.core.ConditionValues;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * An authenticated IAM or STS request. An operation must call {@link #require} before it changes or
 * reveals anything. Not thread-safe.
 *
 * @param service the service prefix used in policies
 * @param keyExpiresMs when the long-term key behind the caller expires, Unix ms
 * @param directory the users, groups, roles and policies
 * @param account the owner id of root's account, which has all entities but tenants
 * @param values the condition key values for the caller's policies
 * @param nowMs the request time in Unix ms
 */
record IamCall(
        String service,
        IamForm form,
        Credential caller,
        long keyExpiresMs,
        IamDirectory directory,
        String account,
        ConditionValues values,
        long nowMs,
        IamAudit audit) {
    /**
     * Requires that the caller's policies allow the action on the resource. The root key is always
     * allowed.
     *
     * @throws IamException AccessDenied
     */
    void require(String arn) {
        require(form.required("Action"), arn);
    }

    /** Like {@link #require(String)}, for an action that the request implies. */
    void require(String action, String arn) {
        if (!caller.root() && verdict(action, arn) != Verdict.ALLOWED) {
            throw unauthorized(action, arn);
        }
    }

    /** Authorizes an action that is allowed unless explicitly denied. */
    void requireNotDenied(String arn) {
        if (!caller.root() && verdict(form.required("Action"), arn) == Verdict.DENIED) {
            throw unauthorized(arn);
        }
    }

    IamException unauthorized(String arn) {
        return unauthorized(form.required("Action"), arn);
    }

    private IamException unauthorized(String action, String arn) {
        String name = service + ":" + action;
        String cause =
                caller.policies()
                        .explainDeny(name.toLowerCase(Locale.ROOT), arn, values)
                        .orElse(
                                action.equals("AssumeRole")
                                        ? "The role does not exist, or its trust policy and the caller's policies do not allow it."
                                        : "No policy allows it.");
        return new IamException(
                IamError.ACCESS_DENIED,
                "User: %s is not authorized to perform: %s on resource: %s"
                        .formatted(caller.arn(), name, arn),
                cause + " Needs " + name + " on " + arn);
    }

    private Verdict verdict(String action, String arn) {
        return caller.policies()
                .evaluate((service + ":" + action).toLowerCase(Locale.ROOT), arn, values);
    }

    /** Rejects a caller that has no Allow statement, before any lookup. */
    void requireAnyAllow() {
        if (!caller.root() && !caller.policies().mayAllow()) {
            require("*");
        }
    }

    /** Returns the named user, after authorizing the action on that user. */
    UserRow user(String name) {
        Optional<UserRow> found =
                directory.users().stream().filter(user -> user.name().equals(name)).findFirst();
        require(
                found.map(user -> arn(user, labels(Entity.user(name))))
                        .orElseGet(() -> arn(Entity.user(name), "/")));
        return found.orElseThrow(() -> missing("user", name));
    }

    /** Like {@link #user}, but defaults to the caller if the request has no UserName. */
    UserRow userOrCaller() {
        String name = form.first("UserName");
        if (name == null && caller.root()) {
            throw IamError.VALIDATION_ERROR.failure(
                    "The request must contain the parameter UserName, because the root key does not"
                            + " belong to a user.");
        }
        return user(name == null ? caller.userName() : name);
    }

    /** Returns a group, role or managed policy, after authorizing the action on it. */
    EntityRow entity(Entity entity) {
        Optional<EntityRow> found = directory.entity(entity);
        require(found.map(this::arn).orElseGet(() -> arn(entity, "/")));
        return found.orElseThrow(
                () -> missing(entity.kind().name().toLowerCase(Locale.ROOT), entity.name()));
    }

    /** Returns the managed policy that the PolicyArn parameter names. It need not exist. */
    Entity policy() {
        String arn = form.required("PolicyArn");
        Entity policy = Entity.policy(arn.substring(arn.lastIndexOf('/') + 1));
        if (!arn.equals(arn(policy))) {
            require(arn); // so that the error does not reveal which policies exist
            throw IamError.NO_SUCH_ENTITY.failure(
                    "Policy %s does not exist. Policy ARNs have the form %s, or arn:aws:iam::aws:policy/NAME for a built-in policy."
                            .formatted(arn, arn(Entity.policy("NAME"), "/PATH/")));
        }
        return policy;
    }

    /** Returns an entity's path and tags, or the defaults if it does not exist. */
    EntityLabels labels(Entity entity) {
        return directory.entity(entity).map(EntityRow::labels).orElse(EntityLabels.NONE);
    }

    /** Returns a lookup of the labels of all entities of one kind, by name. */
    Function<String, EntityLabels> labels(EntityKind kind) {
        Map<String, EntityLabels> all =
                directory.entities(kind).stream()
                        .collect(Collectors.toMap(row -> row.entity().name(), EntityRow::labels));
        return name -> all.getOrDefault(name, EntityLabels.NONE);
    }

    /** Executes a command and throws if it is rejected. */
    IdentityReply execute(IdentityCommand command) {
        audit.begin();
        IdentityReply reply = directory.execute(command);
        if (reply instanceof IdentityRejected rejected) {
            throw IamError.of(rejected.reason()).failure(rejected.detail());
        }
        return reply;
    }

    CommandId commandId() {
        return new CommandId(UUID.randomUUID());
    }

    String arn(UserRow user, EntityLabels labels) {
        return arn(user, labels.path());
    }

    /** Returns the ARN that a user has under a path. */
    String arn(UserRow user, String path) {
        return AccountId.iamArn(user.account(account), Entity.user(user.name()), path);
    }

    /** Returns the ARN of an entity that is not a tenant. */
    String arn(EntityRow row) {
        return AccountId.iamArn(account, row);
    }

    /** Returns the ARN of a group or managed policy, whose path it looks up. */
    String arn(Entity entity) {
        return directory.entity(entity).map(this::arn).orElseGet(() -> arn(entity, "/"));
    }

    /** Returns an ARN in the root key's account. */
    String arn(Entity entity, String path) {
        return AccountId.iamArn(account, entity, path);
    }

    private static IamException missing(String kind, String name) {
        return IamError.NO_SUCH_ENTITY.failure(
                "The %s with name %s cannot be found.".formatted(kind, name));
    }
}
