package io.cyxcloud.shardstore.node;

import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.shardstore.protocol.LocalDisks;
import io.cyxcloud.shardstore.protocol.NetThreads;
import io.cyxcloud.shardstore.protocol.ShardHandler;
import io.cyxcloud.shardstore.relay.RelayedEndpoint;
import io.cyxcloud.shardstore.server.ServerStats;
import io.cyxcloud.shardstore.server.ShardServer;
import java.io.IOException;
import java.util.Optional;

/**
 * The shard server of a node that accepts direct connections.
 *
 * @param endpoint the advertised address
 * @param localDisks the registry through which clients in this process reach the node
 */
record ServerListener(ShardServer server, DiskEndpoint endpoint, LocalDisks localDisks)
        implements ShardListener {
    /** Creates a direct listener, or a relayed one if the node has relays configured. */
    static ShardListener of(
            StorageNodeConfig config,
            ShardHandler handler,
            NetThreads threads,
            LocalDisks localDisks)
            throws IOException {
        ShardServer server =
                new ShardServer(
                        config.id(),
                        config.listenEndpoint(),
                        handler,
                        config.limits().server(),
                        config.tls(),
                        threads);
        return config.relays().isEmpty()
                ? new ServerListener(server, config.endpoint(), localDisks)
                : new RelayedListener(
                        server,
                        new RelayedEndpoint(
                                config.id(), config.relays(), server, config.tls(), threads));
    }

    @Override
    public void start() throws IOException {
        server.start();
        server.serveLocally(localDisks, endpoint);
    }

    @Override
    public Optional<DiskEndpoint> advertisedEndpoint() {
        return Optional.of(endpoint);
    }

    @Override
    public int requestsInFlight() {
        return server.requestsInFlight();
    }

    @Override
    public ServerStats stats() {
        return server.stats();
    }

    @Override
    public void close() {
        server.close();
    }
}
