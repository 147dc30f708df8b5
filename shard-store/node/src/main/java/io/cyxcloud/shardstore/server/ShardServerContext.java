package io.cyxcloud.shardstore.server;

import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.shardstore.protocol.PeerCredentials;
import io.cyxcloud.shardstore.protocol.ShardHandler;

/** The state shared by all connections of a server. */
record ShardServerContext(
        DiskId self,
        ShardHandler handler,
        ServerLimits limits,
        ServerTransports transports,
        PeerCredentials credentials,
        AdmissionControl admission,
        ServerCounters counters) {}
