package io.cyxcloud.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.Documents;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.Route;
import io.cyxcloud.admin.bucket.BucketRoutes;
import io.cyxcloud.admin.cluster.ClusterRoutes;
import io.cyxcloud.admin.events.EventRoutes;
import io.cyxcloud.admin.history.HistoryRoutes;
import io.cyxcloud.admin.identity.IdentityRoutes;
import io.cyxcloud.admin.identity.PermissionRoutes;
import io.cyxcloud.admin.job.JobRoutes;
import io.cyxcloud.admin.keys.KeyRoutes;
import io.cyxcloud.admin.migration.MigrationRoutes;
import io.cyxcloud.admin.notification.NotificationRoutes;
import io.cyxcloud.admin.object.ObjectRoutes;
import io.cyxcloud.admin.purge.PurgeRoutes;
import io.cyxcloud.admin.replication.ReplicationRoutes;
import io.cyxcloud.admin.share.ShareRoutes;
import io.cyxcloud.admin.snapshot.SnapshotRoutes;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Authorizes, audits and runs admin requests. Every request passes through it, whatever its
 * transport. Blocking and thread-safe.
 */
public final class AdminService {
    private final Map<String, Route<?, ?>> routes = new LinkedHashMap<>();
    private final AuditTrail audit;
    private final AuditBudget selfService = new AuditBudget();

    public AdminService(List<Route<?, ?>> routes, AuditTrail audit) {
        this.audit = audit;
        for (Route<?, ?> route : routes) {
            if (this.routes.put(route.endpoint().id(), route) != null) {
                throw new IllegalArgumentException(
                        "two routes have the id " + route.endpoint().id());
            }
        }
    }

    /** Creates the service with all routes. It connects to nothing until it is called. */
    public static AdminService of(AdminCluster cluster) {
        return new AdminService(routes(cluster), new LogAuditTrail(cluster));
    }

    /** Returns all routes of the API. */
    public static List<Route<?, ?>> routes(AdminCluster cluster) {
        return Stream.of(
                        ClusterRoutes.of(cluster),
                        IdentityRoutes.of(cluster),
                        BucketRoutes.of(cluster),
                        HistoryRoutes.of(cluster),
                        ObjectRoutes.of(cluster),
                        PurgeRoutes.of(cluster),
                        MigrationRoutes.of(cluster),
                        ReplicationRoutes.of(cluster),
                        SnapshotRoutes.of(cluster),
                        ShareRoutes.of(cluster),
                        KeyRoutes.of(cluster),
                        EventRoutes.of(cluster),
                        NotificationRoutes.of(cluster),
                        JobRoutes.of(cluster))
                .flatMap(List::stream)
                .<Route<?, ?>>map(route -> BucketRoutes.limitedToAccount(cluster, route))
                .collect(
                        Collectors.collectingAndThen(
                                Collectors.toList(), all -> PermissionRoutes.addTo(cluster, all)));
    }

    /**
     * Returns a client that runs the API in this process, with the certificate in a configuration.
     */
    public static AdminClient local(CyxConfig config) {
        return local(AdminCluster.local(config));
    }

    /** Returns such a client for a view of the cluster, and closes the view with it. */
    public static AdminClient local(AdminCluster cluster) {
        AdminService service = of(cluster);
        return new AdminClient() {
            @Override
            public <Q extends Record, R> R call(Endpoint<Q, R> endpoint, Q request)
                    throws IOException, InterruptedException {
                try {
                    return service.call(Caller.operator(), endpoint, () -> request);
                } catch (RuntimeException e) {
                    // Keep the cause, from which the command recognizes a denial by the brokers.
                    throw AdminException.of(e)
                            .<RuntimeException>map(known ->
                                    e instanceof AdminException
                                            ? e
                                            : (AdminException) known.initCause(e))
                            .orElse(e);
                }
            }

            @Override
            public void close() {
                cluster.close();
            }
        };
    }

    public List<Endpoint<?, ?>> endpoints() {
        return routes.values().stream().<Endpoint<?, ?>>map(Route::endpoint).toList();
    }

    /**
     * Returns whether a caller may use an endpoint. A policy for single resources can allow more,
     * or less.
     */
    public static boolean permits(Caller caller, Endpoint<?, ?> endpoint) {
        return endpoint.access() == Endpoint.Access.OWN
                ? !caller.isDenied(endpoint.action(), "*")
                : caller.isAllowed(endpoint.action(), "*");
    }

    /** Returns whether a caller may be able to use an endpoint on some resource. */
    public static boolean offers(Caller caller, Endpoint<?, ?> endpoint) {
        return permits(caller, endpoint)
                || (endpoint.access() == Endpoint.Access.RESOURCE
                        && !caller.isDenied(endpoint.action(), "*")
                        && caller.credential()
                                .policies()
                                .mayAllow(endpoint.action().toLowerCase(Locale.ROOT)));
    }

    /**
     * Serves a request.
     *
     * @param parser supplies the request, unless the caller is denied whatever it contains
     * @throws OperatorException if the request is denied or rejected
     */
    public <Q extends Record, R> R call(Caller caller, Endpoint<Q, R> endpoint, Supplier<Q> parser)
            throws IOException, InterruptedException {
        Route<Q, R> route = route(endpoint);
        Q request = authorize(caller, endpoint, parser);
        if (endpoint.method() == Endpoint.Method.GET) {
            return route.handler().handle(caller, request);
        }
        JsonNode recorded = Documents.redacted(request);
        if (endpoint.access() == Endpoint.Access.OWN && !caller.isAllowed(endpoint.action(), "*")) {
            selfService.charge(caller, recorded.toString().length());
        }
        AuditTrail.Pending pending = audit.begin(caller, endpoint, recorded);
        try {
            R response = route.handler().handle(caller, request);
            pending.end(200, "");
            return response;
        } catch (IOException | InterruptedException | RuntimeException e) {
            pending.end(
                    AdminException.of(e).map(AdminException::status).orElse(500),
                    String.valueOf(e.getMessage()));
            throw e;
        }
    }

    /** Returns the request if {@link #call} would pass it to its handler, and else throws alike. */
    public <Q extends Record> Q authorize(
            Caller caller, Endpoint<Q, ?> endpoint, Supplier<Q> parser) {
        Route<Q, ?> route = route(endpoint);
        boolean perResource = endpoint.access() == Endpoint.Access.RESOURCE;
        // Without a permission on all resources, only a valid request can be authorized.
        boolean permitted = permits(caller, endpoint);
        if (!permitted && !perResource) {
            throw deny(caller, endpoint, "*");
        }
        Q request;
        try {
            request = parser.get();
        } catch (AdminException e) {
            throw permitted ? e : deny(caller, endpoint, "*");
        }
        if (perResource) {
            String resource = route.resource().apply(request);
            if (!caller.isAllowed(endpoint.action(), resource)) {
                // The ARN would reveal whether the resource exists.
                throw deny(caller, endpoint, permitted ? resource : "*");
            }
        }
        if (endpoint.access() == Endpoint.Access.OWN
                && caller.isDenied(endpoint.action(), route.resource().apply(request))) {
            throw deny(caller, endpoint, route.resource().apply(request));
        }
        return request;
    }

    /** Audits a denied change, and returns the rejection. */
    public AdminException deny(Caller caller, Endpoint<?, ?> endpoint, String resource) {
        if (endpoint.method() == Endpoint.Method.POST) {
            audit.denied(caller, endpoint);
        }
        return caller.denial(endpoint.action(), resource);
    }

    @SuppressWarnings(
            "unchecked") // The route's endpoint equals the given one, including its types.
    private <Q extends Record, R> Route<Q, R> route(Endpoint<Q, R> endpoint) {
        Route<?, ?> route = routes.get(endpoint.id());
        if (route == null || !route.endpoint().equals(endpoint)) {
            throw new IllegalStateException(endpoint.id() + " has no route");
        }
        return (Route<Q, R>) route;
    }
}
