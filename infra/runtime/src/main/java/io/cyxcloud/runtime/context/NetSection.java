package io.cyxcloud.runtime.context;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.sections.TlsSection;
import io.cyxcloud.shardstore.client.ShardClient;
import io.cyxcloud.shardstore.client.ShardClientConfig;
import io.cyxcloud.shardstore.client.Transport;
import io.cyxcloud.shardstore.client.TransportConfig;
import io.cyxcloud.shardstore.client.TransportConfig.Locality;
import io.cyxcloud.shardstore.protocol.LocalDisks;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;

/** Builds the disk client from the {@code net} configuration section. */
public final class NetSection {
    /** In a larger cluster, a request needs few of the connections, which open on demand. */
    private static final int CONNECT_AHEAD_DISKS_MAX = 256;

    private NetSection() {}

    /** Creates a shard client on the process's event loops. */
    public static ShardClient client(CyxConfig config, ProcessContext context) throws IOException {
        CyxConfig.Net net = config.net();
        Supplier<ClusterMap> map = context.cluster()::map;
        TransportConfig transport =
                TransportConfig.of(
                        net.transport(),
                        net.datagramBytes(),
                        disk -> locality(config.machine().datacenter(), map.get(), disk));
        return new ShardClient(
                ShardClientConfig.standard(),
                TlsSection.files(config.tls()),
                context.netThreads(),
                transport,
                net.transport() == Transport.AUTO ? context.localDisks() : new LocalDisks());
    }

    /**
     * Connects to each disk when it becomes healthy, so that the first upload does not wait for a
     * handshake with all of them. Close the result before the client.
     */
    public static AutoCloseable connectAhead(ShardClient client, ProcessContext context) {
        Set<DiskId> healthy = new HashSet<>();
        return context.cluster()
                .watch(map -> {
                    if (map.disks().size() > CONNECT_AHEAD_DISKS_MAX) {
                        return;
                    }
                    Set<DiskId> before = Set.copyOf(healthy);
                    healthy.clear();
                    for (DiskInfo disk : map.disks()) {
                        if (disk.health() == DiskHealth.HEALTHY) {
                            healthy.add(disk.id());
                            if (!before.contains(disk.id())) {
                                var _ = client.ping(disk.id(), disk.endpoint());
                            }
                        }
                    }
                });
    }

    /** Returns whether a disk is in the given datacenter, in another one, or unknown. */
    static Locality locality(String datacenter, ClusterMap map, DiskId disk) {
        if (datacenter.isEmpty()) {
            return Locality.UNKNOWN;
        }
        return map.disk(disk)
                .map(found ->
                        found.location().datacenter().equals(datacenter)
                                ? Locality.LOCAL
                                : Locality.REMOTE)
                .orElse(Locality.UNKNOWN);
    }
}
