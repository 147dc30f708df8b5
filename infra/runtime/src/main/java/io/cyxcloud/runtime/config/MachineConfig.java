package io.cyxcloud.runtime.config;

import java.nio.file.Path;
import java.util.List;

/** Where a process runs, for a server and for every separate role. */
public record MachineConfig(
        @Doc(
                        "address to listen on and to give to the cluster, an IP address for a server. Empty: a server listens on all addresses and detects the one to give; a separate role uses 127.0.0.1")
                @Default("")
                String address,
        @Doc(
                        "first of a server's 63 internal ports, or the internal port of a separate role. 0: a server chooses a free block from 17000 and keeps it; broker 9092, metadata 7001, disk 7101, relay 7201")
                @Default("0")
                @Range(min = "0", max = "65400")
                int port,
        @Doc(
                        "datacenter of this machine; empty: dc1, and separate roles infer the distance of a disk from the round-trip time")
                @Default("")
                String datacenter,
        @Doc(
                        "rack of this machine. Shards are spread across racks, as are the log replicas and standbys of separate roles; empty: r1 for disks, and none for other roles")
                @Default("")
                String rack,
        @Doc(
                        "separate roles: disks with the same machine name are expected to fail together; empty: each is on its own machine")
                @Default("")
                String name,
        @Doc("separate roles: parent of the data directories broker, metadata, repair and disk")
                @Default("data")
                Path dataDir,
        @Doc("comma-separated buckets to create at startup unless they exist")
                @Default("")
                @Internal
                List<String> buckets,
        @Doc("YAML file of buckets, users and policies that a server applies before it is ready")
                @Default("")
                String init,
        @Doc(
                        "file with a secret of at least 32 characters, whose holders may join with --join peers and so receive the cluster's keys; empty: only tokens admit a server")
                @Default("")
                String joinSecretFile,
        @Doc(
                        "comma-separated HOST or HOST:PORT at which to look for machines that are not at their last known address")
                @Default("")
                @Internal
                List<String> peers) {
    /** Returns the address that a role advertises. */
    public String roleAddress() {
        return address.isEmpty() ? "127.0.0.1" : address;
    }

    /** Returns the configured port, or else the role's default. */
    public int portOr(int roleDefault) {
        return port == 0 ? roleDefault : port;
    }

    /** Returns the datacenter of this machine's disks, which is never empty. */
    public String diskDatacenter() {
        return datacenter.isEmpty() ? "dc1" : datacenter;
    }

    public Path brokerDir() {
        return dataDir.resolve("broker");
    }

    public Path metadataDir() {
        return dataDir.resolve("metadata");
    }

    public Path repairDir() {
        return dataDir.resolve("repair");
    }
}
