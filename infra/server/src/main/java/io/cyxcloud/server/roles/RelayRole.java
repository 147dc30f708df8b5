package io.cyxcloud.server.roles;

import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.sections.TlsSection;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.runtime.metrics.ProcessMonitor;
import io.cyxcloud.server.metrics.RelayMeters;
import io.cyxcloud.shardstore.protocol.NetThreads;
import io.cyxcloud.shardstore.relay.Relay;
import io.cyxcloud.shardstore.relay.RelayLimits;
import java.io.IOException;
import java.util.Optional;

/** Starts a relay, which needs neither the log nor metadata. */
final class RelayRole {
    private static final int THREADS = 2;

    private RelayRole() {}

    static AutoCloseable start(CyxConfig config, ProcessMonitor monitor) throws IOException {
        CloseableStack parts = new CloseableStack();
        try {
            NetThreads threads = parts.add(new NetThreads(THREADS, "relay"));
            Relay relay =
                    parts.add(
                            new Relay(
                                    new DiskEndpoint(
                                            config.machine().roleAddress(),
                                            config.machine().portOr(CyxConfig.Relay.PORT)),
                                    RelayLimits.of(config.relay().connectionsMax()),
                                    TlsSection.files(config.tls()),
                                    threads));
            relay.start();
            RelayMeters.watch(parts.add(monitor.meters().group()), relay);
            parts.add(monitor.healthChecks().register(RoleKind.RELAY.command(), Optional::empty));
            return parts;
        } catch (IOException | RuntimeException e) {
            parts.close();
            throw e;
        }
    }
}
