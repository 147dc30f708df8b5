package io.cyxcloud.admin.identity;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityReply;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.s3.policy.core.AccountId;
import io.cyxcloud.s3.policy.core.BuiltInPolicies;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/**
 * Looks up and changes identities for the routes. It connects on first use. Blocking and
 * thread-safe.
 */
record Identities(AdminCluster cluster) {
    UserRegistry registry() {
        try {
            return UserRegistry.of(cluster);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw AdminException.unavailable("the request was interrupted");
        }
    }

    Optional<UserRow> findUser(String name) {
        return registry().findUser(name);
    }

    UserRow user(String name) {
        return findUser(name).orElseThrow(() -> missing(Entity.user(name)));
    }

    /** Returns an entity's row, also for a user without policies. */
    Optional<EntityRow> find(Entity entity) {
        return registry()
                .entity(entity)
                .or(() ->
                        switch (entity.kind()) {
                            case USER -> findUser(entity.name()).map(Identities::bare);
                            case POLICY -> BuiltInPolicies.find(entity.name());
                            case GROUP, ROLE -> Optional.empty();
                        });
    }

    EntityRow row(Entity entity) {
        return find(entity).orElseThrow(() -> missing(entity));
    }

    /** Returns the ARN on which the IAM API authorizes actions on an entity. It need not exist. */
    String arn(Entity entity) {
        Optional<String> existing =
                entity.kind() == EntityKind.USER
                        ? findUser(entity.name()).map(user -> arnOf(user, row(user)))
                        : find(entity).map(Identities::arnOf);
        return existing.orElseGet(() -> arnOfNew(entity));
    }

    /** Returns a user's policies, groups and labels. */
    EntityRow row(UserRow user) {
        return registry().entity(Entity.user(user.name())).orElseGet(() -> bare(user));
    }

    /** Returns the ARN of an entity that is not a tenant. */
    static String arnOf(EntityRow row) {
        return AccountId.iamArn(RootCredentials.OWNER_ID, row);
    }

    static String arnOf(UserRow user, EntityRow row) {
        return AccountId.iamArn(user.account(RootCredentials.OWNER_ID), row);
    }

    /**
     * Returns the ARN of an entity that does not exist. With an empty name, it authorizes a
     * listing.
     */
    static String arnOfNew(Entity entity) {
        return arnOf(EntityRow.of(entity, RootCredentials.OWNER_ID, "", "", 0));
    }

    static EntityRow bare(UserRow user) {
        return EntityRow.of(Entity.user(user.name()), user.ownerId(), "", "", user.createdMs());
    }

    /** Executes a command. Throws {@link AdminException} if it is rejected. */
    IdentityReply execute(Function<CommandId, IdentityCommand> command) {
        IdentityReply reply = registry().execute(command.apply(new CommandId(UUID.randomUUID())));
        if (reply instanceof IdentityReply.IdentityRejected rejected) {
            throw explain(rejected);
        }
        return reply;
    }

    /** Like {@link #execute}, for a route without a response. */
    None change(Function<CommandId, IdentityCommand> command) {
        var _ = execute(command);
        return None.VALUE;
    }

    /** Like {@link #execute}, for a command about a user or its keys. Returns the user. */
    UserRow changeUser(Function<CommandId, IdentityCommand> command) {
        return ((IdentityReply.IdentityDone) execute(command)).user();
    }

    /** Adds advice to a rejection. */
    static AdminException explain(IdentityReply.IdentityRejected rejected) {
        String detail = rejected.detail();
        return switch (rejected.reason()) {
            case ENTITY_ALREADY_EXISTS ->
                    AdminException.duplicate(
                            detail + ": choose another name, or use the existing one");
            case NO_SUCH_ENTITY ->
                    AdminException.notFound(
                            detail
                                    + ": 'cyxcloud user', 'cyxcloud user group' and 'cyxcloud user policy' show the existing names");
            case DELETE_CONFLICT ->
                    AdminException.conflict(
                            detail
                                    + (detail.endsWith("is attached")
                                            ? ": detach it first"
                                            : ": delete them first"));
            case LIMIT_EXCEEDED ->
                    AdminException.conflict(detail + ", which is the limit: delete one first");
            case INVALID_INPUT -> AdminException.invalid(detail);
        };
    }

    private static AdminException missing(Entity entity) {
        return AdminException.notFound(
                "there is no %s %s"
                        .formatted(entity.kind().name().toLowerCase(Locale.ROOT), entity.name()));
    }
}
