package io.cyxcloud.runtime.context;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeHealth;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.sections.TlsSection;
import io.cyxcloud.shardstore.client.ShardClient;
import io.cyxcloud.shardstore.client.ShardClientConfig;
import io.cyxcloud.shardstore.client.Transport;
import io.cyxcloud.shardstore.client.TransportConfig;
import io.cyxcloud.shardstore.client.TransportConfig.Locality;
import io.cyxcloud.shardstore.protocol.LocalNodes;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;

/** Builds the storage node client from the {@code net} configuration section. */
public final class NetSection {
    /** In a larger cluster, a request needs few of the connections, which open on demand. */
    private static final int CONNECT_AHEAD_NODES_MAX = 256;

    private NetSection() {}

    /** Creates a shard client on the process's event loops. */
    public static ShardClient client(CyxConfig config, ProcessContext context) throws IOException {
        CyxConfig.Net net = config.net();
        Supplier<ClusterMap> map = context.cluster()::map;
        TransportConfig transport =
                TransportConfig.of(
                        net.transport(),
                        net.datagramBytes(),
                        node -> locality(config.machine().datacenter(), map.get(), node));
        return new ShardClient(
                ShardClientConfig.standard(),
                TlsSection.files(config.tls()),
                context.netThreads(),
                transport,
                net.transport() == Transport.AUTO ? context.localNodes() : new LocalNodes());
    }

    /**
     * Connects to each node when it becomes healthy, so that the first upload does not wait for a
     * handshake with all of them. Close the result before the client.
     */
    public static AutoCloseable connectAhead(ShardClient client, ProcessContext context) {
        Set<NodeId> healthy = new HashSet<>();
        return context.cluster()
                .watch(map -> {
                    if (map.nodes().size() > CONNECT_AHEAD_NODES_MAX) {
                        return;
                    }
                    Set<NodeId> before = Set.copyOf(healthy);
                    healthy.clear();
                    for (NodeInfo node : map.nodes()) {
                        if (node.health() == NodeHealth.HEALTHY) {
                            healthy.add(node.id());
                            if (!before.contains(node.id())) {
                                var _ = client.ping(node.id(), node.endpoint());
                            }
                        }
                    }
                });
    }

    /** Returns whether a node is in the given datacenter, in another one, or unknown. */
    static Locality locality(String datacenter, ClusterMap map, NodeId node) {
        if (datacenter.isEmpty()) {
            return Locality.UNKNOWN;
        }
        return map.node(node)
                .map(found ->
                        found.location().datacenter().equals(datacenter)
                                ? Locality.LOCAL
                                : Locality.REMOTE)
                .orElse(Locality.UNKNOWN);
    }
}
