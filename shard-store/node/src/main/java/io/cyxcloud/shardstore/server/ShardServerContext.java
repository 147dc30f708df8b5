package io.cyxcloud.shardstore.server;

import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.shardstore.protocol.PeerCredentials;
import io.cyxcloud.shardstore.protocol.ShardHandler;

/** The state shared by all connections of a server. */
record ShardServerContext(
        NodeId self,
        ShardHandler handler,
        ServerLimits limits,
        ServerTransports transports,
        PeerCredentials credentials,
        AdmissionControl admission,
        ServerCounters counters) {}
