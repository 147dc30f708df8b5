package io.cyxcloud.admin.identity;

import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.api.Route;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityCommand.ChangeLabels;
import io.cyxcloud.events.identity.IdentityCommand.CreateEntity;
import io.cyxcloud.events.identity.IdentityCommand.CreateUser;
import io.cyxcloud.events.identity.IdentityCommand.DeleteEntity;
import io.cyxcloud.events.identity.IdentityCommand.DeleteUser;
import io.cyxcloud.events.identity.IdentityCommand.SetMembership;
import io.cyxcloud.events.identity.IdentityCommand.SetUserQuota;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.s3.identity.AccessKeyPair;
import io.cyxcloud.s3.policy.core.AdminActions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** Implements the endpoints for users and groups. */
record UserRoutes(Identities identities) {
    private static final int PAGE_MAX = 1_000;

    List<Route<?, ?>> routes() {
        return List.of(
                new Route<>(UserApi.LIST, _ -> Identities.arnOfNew(Entity.user("")), this::list),
                new Route<>(
                        UserApi.GET,
                        user -> userArn(user.name()),
                        (caller, user) ->
                                view(
                                        caller,
                                        identities.user(user.name()),
                                        identities.row(Entity.user(user.name())))),
                new Route<>(
                        UserApi.CREATE,
                        user -> Identities.arnOfNew(Entity.user(user.name())),
                        this::create),
                new Route<>(UserApi.DELETE, user -> userArn(user.name()), this::delete),
                new Route<>(UserApi.SET_QUOTA, change -> userArn(change.name()), this::setQuota),
                new Route<>(
                        UserApi.LIST_GROUPS,
                        _ -> Identities.arnOfNew(Entity.group("")),
                        (caller, _) -> groups(caller)),
                new Route<>(
                        UserApi.CREATE_GROUP,
                        group -> Identities.arnOfNew(Entity.group(group.name())),
                        (caller, group) ->
                                identities.change(id ->
                                        new CreateEntity(
                                                id,
                                                Entity.group(group.name()),
                                                AccessKeyPair.newId(),
                                                "",
                                                "",
                                                caller.nowMs()))),
                new Route<>(
                        UserApi.DELETE_GROUP,
                        group -> identities.arn(Entity.group(group.name())),
                        (caller, group) ->
                                identities.change(id ->
                                        new DeleteEntity(
                                                id, Entity.group(group.name()), caller.nowMs()))),
                status(UserApi.SET_STATUS, EntityKind.USER),
                status(UserApi.SET_GROUP_STATUS, EntityKind.GROUP),
                membership(UserApi.ADD_MEMBER, true),
                membership(UserApi.REMOVE_MEMBER, false));
    }

    private None create(Caller caller, UserApi.NewUser user) {
        if (user.tenant()) {
            caller.require(AdminActions.CREATE_TENANT, "*");
        }
        return identities.change(id ->
                new CreateUser(
                        id,
                        user.name(),
                        Objects.requireNonNullElse(user.displayName(), user.name()),
                        AccessKeyPair.newId(),
                        user.tenant(),
                        caller.nowMs()));
    }

    private String userArn(String name) {
        return identities.arn(Entity.user(name));
    }

    private UserApi.UserPage list(Caller caller, UserApi.UserQuery query) {
        if (query.limit() < 0 || query.limit() > PAGE_MAX) {
            throw AdminException.invalid("limit must be between 0 and " + PAGE_MAX);
        }
        int limit = query.limit() == 0 ? PAGE_MAX : query.limit();
        String after = Objects.requireNonNullElse(query.after(), "");
        String search = Objects.requireNonNullElse(query.search(), "").toLowerCase(Locale.ROOT);
        List<UserRow> found =
                identities.registry().users().stream()
                        .filter(user ->
                                user.name().compareTo(after) > 0
                                        && user.name().toLowerCase(Locale.ROOT).contains(search))
                        .toList();
        Map<String, EntityRow> rows =
                identities.registry().entities(EntityKind.USER).stream()
                        .collect(Collectors.toMap(row -> row.entity().name(), row -> row));
        return new UserApi.UserPage(
                found.stream()
                        .limit(limit)
                        .map(user ->
                                view(
                                        caller,
                                        user,
                                        rows.getOrDefault(user.name(), Identities.bare(user))))
                        .toList(),
                found.size() > limit ? found.get(limit - 1).name() : null);
    }

    private static UserApi.User view(Caller caller, UserRow user, EntityRow row) {
        String arn = Identities.arnOf(user, row);
        Quota quota = user.quota();
        return new UserApi.User(
                user.name(),
                user.displayName(),
                user.ownerId(),
                user.tenant(),
                user.createdMs(),
                caller.isAllowed("iam:ListAccessKeys", arn)
                        ? AccessKeyRoutes.list(user).keys()
                        : null,
                new UserApi.UserQuota(
                        quota.sizeBytesMax(), quota.objectCountMax(), quota.bucketCountMax()),
                arn,
                caller.isAllowed("iam:ListAttachedUserPolicies", arn) ? row.attached() : null,
                caller.isAllowed("iam:ListGroupsForUser", arn) ? row.groups() : null,
                row.labels().disabled());
    }

    private UserApi.User delete(Caller caller, UserApi.Name name) {
        UserRow user = identities.changeUser(id -> new DeleteUser(id, name.name(), caller.nowMs()));
        return view(caller, user, Identities.bare(user));
    }

    private None setQuota(Caller caller, UserApi.QuotaChange change) {
        Quota quota =
                new Quota(
                        change.quota().sizeBytesMax(),
                        change.quota().objectCountMax(),
                        change.quota().bucketCountMax());
        return identities.change(id -> new SetUserQuota(id, change.name(), quota, caller.nowMs()));
    }

    private UserApi.GroupList groups(Caller caller) {
        Map<String, List<String>> members = new HashMap<>();
        for (EntityRow user : identities.registry().entities(EntityKind.USER)) {
            user.groups()
                    .forEach(group ->
                            members.computeIfAbsent(group, _ -> new ArrayList<>())
                                    .add(user.entity().name()));
        }
        return new UserApi.GroupList(
                identities.registry().entities(EntityKind.GROUP).stream()
                        .map(row ->
                                new UserApi.Group(
                                        row.entity().name(),
                                        row.inline().size() + row.attached().size(),
                                        caller.isAllowed("iam:GetGroup", Identities.arnOf(row))
                                                ? members.getOrDefault(
                                                        row.entity().name(), List.of())
                                                : null,
                                        row.labels().disabled()))
                        .toList());
    }

    private Route<?, ?> membership(Endpoint<UserApi.Membership, None> endpoint, boolean member) {
        return new Route<>(
                endpoint,
                change -> identities.arn(Entity.group(change.group())),
                (caller, change) ->
                        identities.change(id ->
                                new SetMembership(
                                        id,
                                        change.user(),
                                        change.group(),
                                        member,
                                        caller.nowMs())));
    }

    private Route<?, ?> status(Endpoint<UserApi.StatusChange, None> endpoint, EntityKind kind) {
        return new Route<>(
                endpoint,
                change -> identities.arn(new Entity(kind, change.name())),
                (caller, change) -> {
                    Entity entity = new Entity(kind, change.name());
                    return identities.change(id ->
                            new ChangeLabels(
                                    id,
                                    entity,
                                    null,
                                    Map.of(),
                                    List.of(),
                                    caller.nowMs(),
                                    change.disabled()));
                });
    }
}
