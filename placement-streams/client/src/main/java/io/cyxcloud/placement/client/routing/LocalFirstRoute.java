package io.cyxcloud.placement.client.routing;

import io.cyxcloud.placement.api.LocalInstance;
import io.cyxcloud.placement.api.MetadataRoute;
import io.cyxcloud.placement.api.QueryEndpoint;
import io.cyxcloud.placement.api.query.MetadataQuery;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.NotOwnerResponse;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Calls the placement instance of this process for the partitions that it serves, and sends other
 * queries over the network. The local instance may start late, stop and be replaced. While it is
 * the only instance, no network client is opened. Thread-safe.
 */
public final class LocalFirstRoute implements MetadataRoute {
    private final List<QueryEndpoint> seeds;
    private final Function<List<QueryEndpoint>, MetadataRoute> connect;
    private volatile @Nullable LocalInstance local;
    private volatile @Nullable MetadataRoute remote;
    private volatile boolean localExpected;
    private boolean closed; // guarded by this

    /**
     * Creates a route without a local instance.
     *
     * @param seeds the configured instances, which may include the local one
     * @param connect opens the network route, at most once; it is closed with this route
     */
    public LocalFirstRoute(
            List<QueryEndpoint> seeds, Function<List<QueryEndpoint>, MetadataRoute> connect) {
        this.seeds = List.copyOf(seeds);
        this.connect = connect;
    }

    /** Declares that one of the configured instances will run in this process. */
    public void expectLocal() {
        localExpected = true;
    }

    /** Uses this instance until the result is closed. */
    public synchronized AutoCloseable attach(LocalInstance instance) {
        localExpected = true;
        local = instance;
        return () -> detach(instance);
    }

    private synchronized void detach(LocalInstance instance) {
        if (instance.equals(local)) {
            local = null;
        }
    }

    @Override
    public MetadataResponse query(MetadataQuery query, Duration within) {
        MetadataRoute route = routeOf(query);
        return route == null ? new NotOwnerResponse(query.partition()) : route.query(query, within);
    }

    @Override
    public MetadataResponse queryStaleOk(MetadataQuery query, Duration within) {
        MetadataRoute route = routeOf(query);
        return route == null
                ? new NotOwnerResponse(query.partition())
                : route.queryStaleOk(query, within);
    }

    /** Returns null if only the local instance could serve the partition, and it does not yet. */
    private @Nullable MetadataRoute routeOf(MetadataQuery query) {
        LocalInstance instance = local;
        if (instance != null && instance.serves(query.table(), query.partition())) {
            return instance.queries();
        }
        MetadataRoute opened = remote;
        if (opened != null) {
            return opened;
        }
        boolean hasOthers =
                !localExpected || seeds.size() > 1 || (instance != null && instance.hasPeers());
        return hasOthers ? openRemote() : null;
    }

    private synchronized @Nullable MetadataRoute openRemote() {
        if (remote == null && !closed) {
            // The local instance reports the others, also those that are not configured.
            LocalInstance instance = local;
            Stream<QueryEndpoint> own =
                    instance == null ? Stream.of() : Stream.of(instance.endpoint());
            remote = connect.apply(Stream.concat(seeds.stream(), own).distinct().toList());
        }
        return remote;
    }

    /** Closes the network route, but not the local instance. */
    @Override
    public synchronized void close() {
        closed = true;
        if (remote != null) {
            remote.close();
        }
    }
}
