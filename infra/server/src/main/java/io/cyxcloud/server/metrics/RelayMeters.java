package io.cyxcloud.server.metrics;

import io.cyxcloud.runtime.metrics.MeterGroup;
import io.cyxcloud.runtime.metrics.Metric;
import io.cyxcloud.shardstore.relay.Relay;
import io.cyxcloud.shardstore.relay.RelayRejection;

/** Exports a relay's connection and traffic statistics. */
public final class RelayMeters {
    private RelayMeters() {}

    /** Registers the meters of a running relay. Close the group before the relay. */
    public static void watch(MeterGroup group, Relay relay) {
        group.gauge(Metric.RELAY_DISKS, () -> relay.stats().diskCount());
        group.gauge(Metric.RELAY_CONNECTIONS, () -> relay.stats().connectionCount());
        group.functionCounter(
                Metric.RELAY_FORWARDED_BYTES, () -> relay.stats().bytesToDisks(), "to_disk");
        group.functionCounter(
                Metric.RELAY_FORWARDED_BYTES, () -> relay.stats().bytesFromDisks(), "from_disk");
        for (RelayRejection reason : RelayRejection.values()) {
            group.functionCounter(
                    Metric.RELAY_REJECTED, () -> relay.stats().rejected(reason), reason);
        }
    }
}
