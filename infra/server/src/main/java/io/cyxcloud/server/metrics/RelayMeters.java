package io.cyxcloud.server.metrics;

import io.cyxcloud.shardstore.relay.Relay;
import io.cyxcloud.shardstore.relay.RelayRejection;
import io.micrometer.core.instrument.Tags;

/** Exports a relay's connection and traffic statistics. */
public final class RelayMeters {
    private RelayMeters() {}

    /** Registers the meters of a running relay. Close the group before the relay. */
    public static void watch(MeterGroup group, Relay relay) {
        group.gauge(
                "cyxcloud.relay.nodes",
                "Storage nodes reachable through this relay",
                Tags.empty(),
                () -> relay.stats().nodeCount());
        group.gauge(
                "cyxcloud.relay.connections",
                "Open relayed connections to storage nodes",
                Tags.empty(),
                () -> relay.stats().connectionCount());
        group.functionCounter(
                "cyxcloud.relay.passed.bytes",
                "Bytes forwarded, by direction",
                Tags.of("direction", "to_node"),
                _ -> relay.stats().bytesToNodes());
        group.functionCounter(
                "cyxcloud.relay.passed.bytes",
                "Bytes forwarded, by direction",
                Tags.of("direction", "from_node"),
                _ -> relay.stats().bytesFromNodes());
        for (RelayRejection reason : RelayRejection.values()) {
            group.functionCounter(
                    "cyxcloud.relay.refused",
                    "Connections that the relay rejected, by reason",
                    Tags.of("reason", MeterGroup.labelValue(reason)),
                    _ -> relay.stats().rejected(reason));
        }
    }
}
