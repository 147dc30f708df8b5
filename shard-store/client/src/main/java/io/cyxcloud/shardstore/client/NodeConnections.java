package io.cyxcloud.shardstore.client;

import io.cyxcloud.events.value.NodeEndpoint;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.shardstore.protocol.NetThreads;
import io.cyxcloud.shardstore.protocol.PeerCredentials;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** The connections to one node, used round-robin. Thread-safe. */
record NodeConnections(NodeEndpoint endpoint, List<NodeConnection> members, AtomicInteger cursor) {
    static NodeConnections to(
            NodeId node,
            NodeEndpoint endpoint,
            ShardClientConfig config,
            TransportConfig transport,
            PeerCredentials credentials,
            NetThreads threads) {
        List<NodeConnection> members =
                IntStream.range(0, config.connectionsPerNode())
                        .mapToObj(_ ->
                                new NodeConnection(
                                        node, endpoint, config, transport, credentials, threads))
                        .toList();
        return new NodeConnections(endpoint, members, new AtomicInteger());
    }

    NodeConnection next() {
        return members.get(Math.floorMod(cursor.getAndIncrement(), members.size()));
    }

    void close() {
        members.forEach(NodeConnection::close);
    }
}
