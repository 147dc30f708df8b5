package io.cyxcloud.e2e.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.testkit.cluster.SeparateRoles;
import io.cyxcloud.testkit.cluster.SeparateRoles.Layout;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Joins a disk from behind NAT. Needs root and the packages iproute2 and iptables. */
@Tag("faults")
@Tag("long")
class NatRelayIT {
    @Test
    void diskBehindNatJoinsThroughRelay(@TempDir Path directory) throws Exception {
        assertThat(System.getProperty("user.name"))
                .as("creating a network namespace requires root")
                .isEqualTo("root");
        assertThat(NatNamespace.isSupported())
                .as("needs the packages iproute2 and iptables")
                .isTrue();
        try (SeparateRoles cluster =
                        SeparateRoles.start(
                                directory.resolve("data"),
                                Layout.FOUR_DATACENTERS,
                                "net.transport=quic");
                NatNamespace namespace = NatNamespace.create();
                UnreachableDisk disk =
                        new UnreachableDisk(cluster, cluster.directory(), namespace);
                TestBucketClient objects = new TestBucketClient(cluster, "home")) {
            objects.createBucket();
            disk.storeAndServe(objects);
        }
    }
}
