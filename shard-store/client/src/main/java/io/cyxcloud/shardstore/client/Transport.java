package io.cyxcloud.shardstore.client;

/** The transport that a client uses to reach disks. */
public enum Transport {
    /** No network within a process, TCP within a datacenter and QUIC between datacenters. */
    AUTO,
    /** Always TLS over TCP. */
    TCP,
    /** QUIC unless UDP is blocked, otherwise TCP. */
    QUIC
}
