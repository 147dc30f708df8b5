package io.cyxcloud.admin.api;

import io.cyxcloud.s3.http.Probes;

/**
 * One operation of the admin API. The server, the client and the OpenAPI document all derive from
 * it.
 *
 * <p>Requests and responses are records of strings, numbers, booleans, enums, lists, maps and such
 * records. A request field is required unless it is {@link Nullable}, a primitive, a list or a map.
 *
 * @param id the OpenAPI operation id, which audit events also use
 * @param path the path below {@link #PREFIX}
 * @param action the policy action, such as {@code admin:DrainDisk}
 */
public record Endpoint<Q extends Record, R>(
        String id,
        Method method,
        String path,
        String action,
        Access access,
        Class<Q> request,
        Class<R> response,
        String summary) {
    public static final String PREFIX = "/api/v1";

    /**
     * Unsigned requests for this path lead to the API from the S3 endpoint and from the console.
     */
    public static final String DISCOVERY_PATH = Probes.ADMIN_PATH;

    public enum Method {
        /** Changes nothing. The request is in the query. */
        GET,
        /** Changes something, and is audited. The request is a JSON body. */
        POST
    }

    /** What the caller's policies must say about the action. Root may do everything. */
    public enum Access {
        /** They must allow it on the resource {@code *}. */
        CLUSTER,
        /**
         * They must allow it on the resource that {@link Route#resource} derives from the request.
         */
        RESOURCE,
        /**
         * They must not deny it. The handler limits the caller to its own data, or to its S3
         * permissions.
         */
        OWN
    }

    public Endpoint {
        if (!path.matches("(/[a-z0-9-]+)+") || !action.matches("(admin|iam):[A-Z]\\w+")) {
            throw new IllegalArgumentException("invalid path or action: " + path + " " + action);
        }
    }

    /** Creates an endpoint that reads. */
    public static <Q extends Record, R> Endpoint<Q, R> get(
            String id,
            String path,
            String action,
            Class<Q> request,
            Class<R> response,
            String summary) {
        return new Endpoint<>(
                id, Method.GET, path, action, Access.CLUSTER, request, response, summary);
    }

    /** Creates an endpoint that changes something. */
    public static <Q extends Record, R> Endpoint<Q, R> post(
            String id,
            String path,
            String action,
            Class<Q> request,
            Class<R> response,
            String summary) {
        return new Endpoint<>(
                id, Method.POST, path, action, Access.CLUSTER, request, response, summary);
    }

    public Endpoint<Q, R> with(Access other) {
        return new Endpoint<>(id, method, path, action, other, request, response, summary);
    }
}
