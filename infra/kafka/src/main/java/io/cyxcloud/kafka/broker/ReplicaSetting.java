package io.cyxcloud.kafka.broker;

import io.cyxcloud.events.value.TlsFiles;
import java.nio.file.Path;
import java.util.List;

/**
 * What distinguishes one log replica of {@code cyxcloud server} from the others.
 *
 * @param name the disk's name, which the broker reports as its rack
 * @param bindAddress the IP address to listen on; empty for all
 * @param internal advertised to the cluster's own clients
 * @param external advertised to other clients, which cannot resolve the cluster's names
 * @param controllers {@code host:port} of controllers that may know the quorum's leader
 * @param tls a certificate with the broker role
 */
public record ReplicaSetting(
        String name,
        Path directory,
        String bindAddress,
        Address internal,
        Address controller,
        Address external,
        List<String> controllers,
        TlsFiles tls) {
    /** A host name or IP address, and a port. */
    public record Address(String host, int port) {
        /** Returns {@code host:port}, with an IPv6 address in brackets. */
        @Override
        public String toString() {
            return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
        }
    }

    public ReplicaSetting {
        controllers = List.copyOf(controllers);
    }
}
