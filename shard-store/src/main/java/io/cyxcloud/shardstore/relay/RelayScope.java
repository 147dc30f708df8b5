package io.cyxcloud.shardstore.relay;

import io.cyxcloud.shardstore.protocol.PeerCredentials;

/**
 * The state shared by all connections of a relay.
 */
record RelayScope(
        RelayLimits limits,
        PeerCredentials credentials,
        Newcomers newcomers,
        Switchboard switchboard,
        RelayCounters counters) {}
