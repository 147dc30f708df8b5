package io.cyxcloud.shardstore.relay;

import io.cyxcloud.shardstore.protocol.PeerCredentials;

/** The state shared by all connections of a relay. */
record RelayContext(
        RelayLimits limits,
        PeerCredentials credentials,
        PendingHandshakes pendingHandshakes,
        RelayRegistry registry,
        RelayCounters counters) {}
