package io.cyxcloud.shardstore.node;

import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.shardstore.relay.RelayedEndpoint;
import io.cyxcloud.shardstore.server.ServerStats;
import io.cyxcloud.shardstore.server.ShardServer;
import java.util.Optional;

/** The shard server of a node that accepts no direct connections and is reached through a relay. */
record RelayedListener(ShardServer server, RelayedEndpoint endpoint) implements ShardListener {
    @Override
    public void start() {
        endpoint.start();
    }

    @Override
    public Optional<DiskEndpoint> advertisedEndpoint() {
        return endpoint.current();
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
        endpoint.close();
        server.close();
    }
}
