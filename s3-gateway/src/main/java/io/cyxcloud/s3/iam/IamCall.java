package io.cyxcloud.s3.iam;

import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityReply;
import io.cyxcloud.events.identity.IdentityReply.IdentityRejected;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.policy.core.BucketPolicy.Verdict;
import io.cyxcloud.s3.policy.core.ConditionValues;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;

/**
 * An authenticated IAM or STS request. An operation must call {@link #require} before it changes or
 * reveals anything. Not thread-safe.
 *
 * @param service the service prefix used in policies
 * @param directory the users, groups, roles and policies
 * @param account the account that owns groups and policies, which is the root key's
 * @param values the condition key values for the caller's policies
 * @param nowMs the request time in Unix ms
 */
record IamCall(
        String service,
        IamForm form,
        Credential caller,
        IamDirectory directory,
        String account,
        ConditionValues values,
        long nowMs) {
    /**
     * Requires that the caller's policies allow the action on the resource. The root key is always
     * allowed.
     *
     * @throws IamException AccessDenied
     */
    void require(String arn) {
        if (!caller.root() && verdict(arn) != Verdict.ALLOWED) {
            throw unauthorized(arn);
        }
    }

    /** Authorizes an action that is allowed unless explicitly denied. */
    void requireNotDenied(String arn) {
        if (!caller.root() && verdict(arn) == Verdict.DENIED) {
            throw unauthorized(arn);
        }
    }

    IamException unauthorized(String arn) {
        return IamError.ACCESS_DENIED.failure(
                "User: %s is not authorized to perform: %s on resource: %s"
                        .formatted(caller.arn(), action(), arn));
    }

    private Verdict verdict(String arn) {
        return caller.policies().evaluate(action().toLowerCase(Locale.ROOT), arn, values);
    }

    private String action() {
        return service + ":" + form.required("Action");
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
        require(found.map(this::arn).orElseGet(() -> arn(account, "user", name)));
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
        require(found.map(this::arn).orElseGet(() -> arn(entity)));
        return found.orElseThrow(
                () -> missing(entity.kind().name().toLowerCase(Locale.ROOT), entity.name()));
    }

    /** Returns the managed policy that the PolicyArn parameter names. */
    Entity policy() {
        String arn = form.required("PolicyArn");
        String start = arn(Entity.policy(""));
        if (!arn.startsWith(start)) {
            throw IamError.NO_SUCH_ENTITY.failure(
                    "Policy %s does not exist. Policy ARNs have the form %sNAME."
                            .formatted(arn, start));
        }
        return Entity.policy(arn.substring(start.length()));
    }

    /** Executes a command and throws if it is rejected. */
    IdentityReply execute(IdentityCommand command) {
        IdentityReply reply = directory.execute(command);
        if (reply instanceof IdentityRejected rejected) {
            throw IamError.of(rejected.reason()).failure(rejected.detail());
        }
        return reply;
    }

    CommandId commandId() {
        return new CommandId(UUID.randomUUID());
    }

    String arn(UserRow user) {
        return arn(user.ownerId(), "user", user.name());
    }

    /** Returns an entity's ARN. Like a user, a role is a separate account. */
    String arn(EntityRow row) {
        return row.entity().kind() == EntityKind.ROLE
                ? arn(row.id(), "role", row.entity().name())
                : arn(row.entity());
    }

    /** Returns the ARN of a group or managed policy. */
    String arn(Entity entity) {
        if (entity.kind() == EntityKind.USER) {
            throw new IllegalArgumentException(
                    "the ARN of " + entity + " needs the user's own account id");
        }
        return arn(account, entity.kind().name().toLowerCase(Locale.ROOT), entity.name());
    }

    /** Formats an IAM ARN, as bucket policies use it to name a user. */
    static String arn(String account, String kind, String name) {
        return "arn:aws:iam::%s:%s/%s".formatted(account, kind, name);
    }

    private static IamException missing(String kind, String name) {
        return IamError.NO_SUCH_ENTITY.failure(
                "The %s with name %s cannot be found.".formatted(kind, name));
    }
}
