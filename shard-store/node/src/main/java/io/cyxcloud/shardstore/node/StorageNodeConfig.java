package io.cyxcloud.shardstore.node;

import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.shardstore.engine.api.EngineConfig;
import java.nio.file.Path;
import java.util.List;

/**
 * The configuration of one storage node.
 *
 * @param endpoint the advertised address; unused if relays are configured
 * @param listenHost the address to listen on; empty: that of the endpoint
 * @param relays relays in order of preference, for a node that cannot accept connections; if not
 *     empty, the node does not listen
 * @param dataDirs one directory per disk; created if missing and permanently bound to this node id
 * @param tls the certificate must name {@code cyx://disk/ID}
 * @param engine limits of each disk's engine, including its capacity
 * @param limits all other limits
 */
public record StorageNodeConfig(
        DiskId id,
        DiskLocation location,
        DiskEndpoint endpoint,
        String listenHost,
        List<DiskEndpoint> relays,
        List<Path> dataDirs,
        TlsFiles tls,
        EngineConfig engine,
        StorageNodeLimits limits) {
    public StorageNodeConfig {
        relays = List.copyOf(relays);
        dataDirs = List.copyOf(dataDirs);
        if (dataDirs.isEmpty()) {
            throw new IllegalArgumentException("dataDirs: expected at least one");
        }
    }

    DiskEndpoint listenEndpoint() {
        return listenHost.isEmpty() ? endpoint : new DiskEndpoint(listenHost, endpoint.port());
    }

    /** Returns the endpoints that the node may advertise. It uses one at a time. */
    List<DiskEndpoint> endpoints() {
        return relays.isEmpty() ? List.of(endpoint) : relays;
    }
}
