package io.cyxcloud.server.context;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.config.sections.TlsSection;
import io.cyxcloud.shardstore.client.ShardClient;
import io.cyxcloud.shardstore.client.ShardClientConfig;
import io.cyxcloud.shardstore.client.TransportConfig;
import io.cyxcloud.shardstore.client.TransportConfig.Locality;
import java.io.IOException;
import java.util.function.Supplier;

/** Builds the storage node client from the {@code net} configuration section. */
public final class NetSection {
    private NetSection() {}

    /** Creates a shard client on the process's event loops. */
    public static ShardClient client(CyxConfig config, ProcessContext context) throws IOException {
        CyxConfig.Net net = config.net();
        Supplier<ClusterMap> map = context.cluster()::map;
        TransportConfig transport =
                TransportConfig.of(
                        net.transport(),
                        net.datagramBytes(),
                        node -> locality(net.datacenter(), map.get(), node));
        return new ShardClient(
                ShardClientConfig.standard(),
                TlsSection.files(config.tls()),
                context.netThreads(),
                transport);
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
