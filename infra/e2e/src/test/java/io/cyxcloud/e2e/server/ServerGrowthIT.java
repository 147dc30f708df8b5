package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.e2e.server.ServerCluster.Machine;
import io.cyxcloud.testkit.cluster.TestServer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clusters that gain and lose disks and machines for good. */
@Tag("faults")
@Tag("long")
class ServerGrowthIT {
    /** A write that a stop has interrupted counts as left to re-encode until its lease ends. */
    private static final String SHORT_LEASE = "--set=ingest.lease=1m";

    /** A lease ends at the next watermark. This window shortens their period from 5 min to 18 s. */
    private static final String SHORT_HISTORY = "--set=history.window=30m";

    @Test
    void growsFromOneDiskToFourMachinesAndShrinks(@TempDir Path directory) throws Exception {
        try (ServerCluster cluster = new ServerCluster(directory, SHORT_LEASE, SHORT_HISTORY)) {
            Machine first = cluster.found(1);
            assertThat(first.server().output()).containsIgnoringCase("no redundancy");
            first.server().stop();
            first.server().requireNoWarnings();
            first.start();
            first.server().awaitReady();
            first.server().requireNoWarnings();
            cluster.startLoad();
            first.server().stop();
            addDisks(cluster, first, 1);
            cluster.load().awaitBusy();
            first.server().kill(); // leaves uncommitted writes in the old scheme
            addDisks(cluster, first, 2);
            cluster.awaitEncoded("RS(2,2)");

            int diskCount = 4;
            for (int added : List.of(4, 3, 3)) {
                cluster.admit(cluster.join(added));
                diskCount += added;
                var _ = cluster.awaitHealthy(diskCount);
                cluster.resumed(diskCount + " disks");
            }
            cluster.awaitEncoded("RS(8,4)");
            cluster.load().verifyAll();

            var _ = first.server().output("machine", "drain", "--no-wait", "m1");
            cluster.awaitEncoded("RS(5,4)"); // from m1, which gives up its log replica meanwhile
            var _ = first.server().output("machine", "drain", "m1");
            cluster.resumed("m1 drained");
            cluster.withdraw(first);
            var _ = cluster.anyServer().output("machine", "remove", "--yes", "m1");
            assertThat(first.server().awaitExitCode()).isNotZero();
            assertThat(first.server().output()).contains("removed");
            var _ = cluster.awaitHealthy(10);
            cluster.resumed("m1 removed");
            cluster.finish();
        }
    }

    @Test
    void resumesWithOneOfTwoMachines(@TempDir Path directory) throws Exception {
        try (ServerCluster cluster = new ServerCluster(directory, SHORT_LEASE, SHORT_HISTORY)) {
            Machine first = cluster.found(1);
            cluster.startLoad();
            Machine second = cluster.join(1);
            cluster.admit(second);
            second.server().requireNoWarnings();
            var _ = cluster.awaitHealthy(2);
            cluster.awaitEncoded("RS(1,1)");
            cluster.resumed("m2 joined");

            first.server().kill();
            cluster.withdraw(first);
            second.server().stop();
            second.start("--resume", "m1");
            cluster.admit(second);
            var _ = cluster.awaitRound("resumed without m1");

            first.start();
            assertThat(first.server().awaitExitCode()).isNotZero();
            assertThat(first.server().output()).contains("removed");
            cluster.finish();
        }
    }

    @Test
    void rotatesTheAuthorityOfThreeMachines(@TempDir Path directory) throws Exception {
        try (ServerCluster cluster = new ServerCluster(directory, SHORT_LEASE, SHORT_HISTORY)) {
            cluster.useSecret();
            TestServer first = cluster.found(1).server();
            cluster.admit(cluster.join(1));
            Machine third = cluster.join(1);
            cluster.admit(third);
            var _ = cluster.awaitHealthy(3);
            cluster.startLoad();
            var _ = cluster.load().takeFailedCount();

            AuthorityChanges.rotate(first, directory);
            cluster.resumed("CA rotated");
            assertThat(cluster.load().takeFailedCount()).as("failures without retries").isZero();

            for (String phase : List.of("trust", "reissue", "retire")) {
                var _ = first.output("pki", "rotate", "--phase", phase);
                cluster.withdraw(third);
                third.server().kill();
                third.start();
                cluster.admit(third);
            }
            var _ = cluster.awaitHealthy(3);
            cluster.finish();
        }
    }

    private static void addDisks(ServerCluster cluster, Machine machine, int count)
            throws Exception {
        machine.server().addDisks(count);
        machine.start();
        cluster.admit(machine);
        int diskCount = machine.server().disks().size();
        var _ = cluster.awaitHealthy(diskCount);
        var _ = cluster.awaitRound("restart with " + diskCount + " disks");
    }
}
