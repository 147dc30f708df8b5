package io.cyxcloud.placement.client;

import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.placement.api.CommandLog;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.QueryEndpoint;
import io.cyxcloud.placement.client.routing.HttpRoute;
import java.time.Duration;
import java.util.List;

/** Creates the metadata client for a process that does not run a placement instance. */
public final class RemoteMetadata {
    private RemoteMetadata() {}

    /**
     * Creates a client that connects on demand.
     *
     * @param instances addresses of placement instances; one reachable instance is enough to
     *     discover the others
     * @param tls this process's certificate; its role must be gateway, repair, node, operator or
     *     placement
     * @param log used for commands; it is not closed with the client
     * @param deadline the timeout of each call
     */
    public static Metadata connect(
            List<QueryEndpoint> instances, TlsFiles tls, EventLog log, Duration deadline) {
        if (instances.isEmpty()) {
            throw new IllegalArgumentException("expected the address of a metadata instance");
        }
        return new RoutedMetadata(new HttpRoute(instances, tls), CommandLog.of(log), deadline);
    }
}
