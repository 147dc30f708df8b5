package io.cyxcloud.admin.identity;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.Route;
import io.cyxcloud.admin.bucket.S3Permissions;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.auth.RequiredPermission;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.policy.core.AdminActions;
import io.cyxcloud.s3.policy.core.PolicyRequest;
import io.cyxcloud.s3.protocol.core.SnapshotAlias;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tells callers which actions their policies leave open. An instance serves one request. */
public final class PermissionRoutes {
    private static final int ACTIONS_MAX = 32;
    private static final int NAMES_MAX = 128;
    private static final int NAME_CHARS_MAX = 1_200;

    public record PermissionQuery(List<String> actions, List<String> names) {}

    /** Has the possible actions of each name, in the order of the request. */
    public record PermissionList(List<List<String>> possible) {}

    private static final Endpoint<PermissionQuery, PermissionList> LIST =
            Endpoint.get(
                            "listOwnPermissions",
                            "/own-permissions",
                            "admin:ListOwnPermissions",
                            PermissionQuery.class,
                            PermissionList.class,
                            "Return the S3 actions and operation ids that the caller's policies do not exclude, for each name: `BUCKET`, `BUCKET/KEY`, `BUCKET/DIRECTORY/`, `BUCKET/PREFIX*`, `user:NAME`, `group:NAME`, `policy:NAME`, or `*` for a new bucket and `admin:CreateTenant`.")
                    .with(Endpoint.Access.OWN);

    /** A Deny of these actions also binds the endpoints for a user's own keys. */
    private static final Map<Endpoint<?, ?>, String> GENERAL_ACTIONS =
            Map.of(
                    UserApi.LIST_OWN_KEYS,
                    UserApi.LIST_KEYS.action(),
                    UserApi.CREATE_OWN_KEY,
                    UserApi.CREATE_KEY.action(),
                    UserApi.UPDATE_OWN_KEY,
                    UserApi.UPDATE_KEY.action(),
                    UserApi.DELETE_OWN_KEY,
                    UserApi.DELETE_KEY.action());

    /** What a lifecycle rule can do, and the action that must not be denied to its author. */
    private static final Map<String, Action> RULE_ACTIONS =
            Map.of(
                    "lifecycle:Expiration",
                    Action.DELETE_OBJECT,
                    "lifecycle:NoncurrentVersionExpiration",
                    Action.DELETE_OBJECT_VERSION,
                    "lifecycle:AbortIncompleteMultipartUpload",
                    Action.ABORT_MULTIPART_UPLOAD);

    private final AdminCluster cluster;
    private final Caller caller;
    private final Map<String, Endpoint<?, ?>> endpoints = new HashMap<>();
    private final Map<String, S3Permissions> buckets = new HashMap<>();

    private PermissionRoutes(AdminCluster cluster, Caller caller, List<Route<?, ?>> routes) {
        this.cluster = cluster;
        this.caller = caller;
        routes.forEach(route -> endpoints.put(route.endpoint().id(), route.endpoint()));
    }

    /** Returns the given routes, and the one that reports on them. */
    public static List<Route<?, ?>> addTo(AdminCluster cluster, List<Route<?, ?>> routes) {
        Route<?, ?> own =
                Route.of(
                        LIST,
                        (caller, query) ->
                                new PermissionRoutes(cluster, caller, routes).list(query));
        return Stream.concat(routes.stream(), Stream.of(own)).toList();
    }

    private PermissionList list(PermissionQuery query) throws IOException, InterruptedException {
        if (query.actions().size() > ACTIONS_MAX
                || query.names().size() > NAMES_MAX
                || query.names().stream().anyMatch(name -> name.length() > NAME_CHARS_MAX)) {
            throw AdminException.invalid(
                    "give at most %d actions, and %d names of up to %d characters"
                            .formatted(ACTIONS_MAX, NAMES_MAX, NAME_CHARS_MAX));
        }
        for (String action : query.actions()) {
            if (!endpoints.containsKey(action)
                    && Action.named(action).isEmpty()
                    && !RULE_ACTIONS.containsKey(action)
                    && !action.equals(AdminActions.CREATE_TENANT)) {
                throw AdminException.invalid(
                        "unknown action %s; expected one such as s3:GetObject or createSnapshot"
                                .formatted(action));
            }
        }
        List<List<String>> possible = new ArrayList<>();
        for (String name : query.names()) {
            possible.add(query.actions().stream().filter(possibleOn(name)).toList());
        }
        return new PermissionList(possible);
    }

    private Predicate<String> possibleOn(String name) throws IOException, InterruptedException {
        String account = caller.credential().account();
        if (name.equals("*")) {
            S3Permissions created = S3Permissions.inNewBucket(cluster, caller, name, account, "");
            return action ->
                    action.equals(AdminActions.CREATE_TENANT)
                            ? caller.isAllowed(action, "*")
                            : Action.named(action).filter(created::offersInNewBucket).isPresent();
        }
        String[] path = name.split("/", 2);
        if (path[0].contains(":")) {
            String arn = new Identities(cluster).arn(entity(name));
            return action -> mayCall(action, arn, account);
        }
        SnapshotAlias alias = SnapshotAlias.parse(path[0]);
        S3Permissions bucket = bucket(alias.bucket());
        String owner = bucket == null ? account : bucket.bucket().owner();
        String key = path.length == 1 ? "*" : path[1];
        return action ->
                RULE_ACTIONS.containsKey(action)
                        ? bucket != null && bucket.mayDelegate(RULE_ACTIONS.get(action), key)
                        : Action.named(action)
                                .map(one ->
                                        bucket != null
                                                && (alias.snapshot() == null
                                                        || readsSnapshot(one, bucket, key))
                                                && bucket.offers(one, key))
                                .orElseGet(() ->
                                        mayCall(action, PolicyRequest.arn(name), owner)
                                                && (bucket == null
                                                        || passesS3Checks(
                                                                action,
                                                                bucket,
                                                                key,
                                                                path.length > 1)));
    }

    /** Covers the checks of handlers that a caller cannot derive from single S3 actions. */
    private static boolean passesS3Checks(
            String id, S3Permissions bucket, String key, boolean isBelowBucket) {
        var list =
                RequiredPermission.forListing(
                        Action.LIST_BUCKET_AS_OF, key.replaceFirst("\\*\\z", ""));
        var read = RequiredPermission.onObject(Action.GET_OBJECT_AS_OF, key, null);
        return switch (id) {
            case "purgeObject" ->
                    !bucket.isDenied(
                            List.of(
                                    RequiredPermission.onObject(Action.DELETE_OBJECT, key, null),
                                    RequiredPermission.onEveryVersion(
                                            Action.DELETE_OBJECT_VERSION, key)));
            case "listDeletedKeys" -> !isBelowBucket || !bucket.isDenied(List.of(list));
            case "undelete" -> !isBelowBucket || !bucket.isDenied(List.of(list, read));
            case "forkBucket" ->
                    bucket.allowsOnEveryKey(
                                    Action.GET_OBJECT,
                                    Action.GET_OBJECT_TAGGING,
                                    Action.GET_OBJECT_ANNOTATION)
                            && (!bucket.hasAcls()
                                    || bucket.allows(Action.PUT_BUCKET_OWNERSHIP_CONTROLS, null));
            default -> true;
        };
    }

    private static boolean readsSnapshot(Action action, S3Permissions bucket, String key) {
        return action == Action.LIST_BUCKET
                ? bucket.offers(Action.LIST_BUCKET_VERSIONS, key)
                        && bucket.offers(Action.LIST_BUCKET_AS_OF, key)
                : action.policyName().startsWith("s3:GetObject")
                        && bucket.offers(Action.GET_OBJECT_VERSION, key)
                        && bucket.offers(Action.GET_OBJECT_AS_OF, key);
    }

    private boolean mayCall(String id, String arn, String account) {
        Endpoint<?, ?> endpoint = endpoints.get(id);
        return endpoint != null
                && switch (endpoint.access()) {
                    case OWN ->
                            !caller.isDenied(endpoint.action(), "*")
                                    && !caller.isDenied(endpoint.action(), arn)
                                    && !caller.isDenied(
                                            GENERAL_ACTIONS.getOrDefault(
                                                    endpoint, endpoint.action()),
                                            arn);
                    case RESOURCE -> caller.isAllowed(endpoint.action(), arn, account);
                    case CLUSTER ->
                            caller.isAllowed(endpoint.action(), "*")
                                    && caller.isAllowed(endpoint.action(), arn, account);
                };
    }

    private @Nullable S3Permissions bucket(String name) throws IOException, InterruptedException {
        if (!buckets.containsKey(name)) {
            BucketRow row = cluster.metadata().bucket(name).orElse(null);
            if (row != null) {
                buckets.put(name, S3Permissions.of(cluster, caller, row));
            }
        }
        return buckets.get(name);
    }

    private static Entity entity(String name) {
        String[] parts = name.split(":", 2);
        return switch (parts[0]) {
            case "user" -> Entity.user(parts[1]);
            case "group" -> Entity.group(parts[1]);
            case "policy" -> Entity.policy(parts[1]);
            default ->
                    throw AdminException.invalid(
                            name + " must start with a bucket, user:, group: or policy:");
        };
    }
}
