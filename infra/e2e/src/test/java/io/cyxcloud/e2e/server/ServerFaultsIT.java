package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.e2e.support.Shell;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.VerifiedLoad;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The faults that every change must survive. {@link RandomFaultsIT} injects all kinds. */
@Tag("faults")
@Tag("alone")
class ServerFaultsIT {
    @Test
    void oneMachineSurvivesCrashesAndDamage(@TempDir Path directory) throws Exception {
        try (FaultHarness harness = new FaultHarness(directory, "1x4")) {
            harness.start();

            harness.inject(Fault.LOG_DAMAGE);
            harness.inject(Fault.POWER_CUT_AFTER_KEY_CHANGES);
            harness.inject(Fault.BIT_FLIPS);
            harness.audit();
            harness.finish();
            findsPlantedDefects(harness);
        }
    }

    @Test
    void threeMachinesSurviveOneWayPartition(@TempDir Path directory) throws Exception {
        try (FaultHarness harness = new FaultHarness(directory, "3x2")) {
            harness.start();
            harness.inject(Fault.ONE_WAY_PARTITION);
            harness.finish();
        }
    }

    @Test
    @Tag("long")
    void threeMachinesSurviveOneWhoseOnlyDiskIsSlow(@TempDir Path directory) throws Exception {
        try (FaultHarness harness = new FaultHarness(directory, "3x1")) {
            harness.start();
            harness.inject(Fault.SLOW_MACHINE);
            harness.finish();
        }
    }

    /** The keys and labels are still in the page cache, unless the server has synced them. */
    @Test
    @Tag("long")
    void survivesPowerCutJustAfterFirstStart(@TempDir Path directory) throws Exception {
        try (ServerCluster cluster = ServerCluster.onImages(directory)) {
            ServerCluster.Machine machine = cluster.found(4);
            cluster.startLoad();
            cluster.cutPower();
            machine.start();
            cluster.admit(machine);
            cluster.finish();
        }
    }

    /** Needs libeatmydata, which turns every sync into a no-op. */
    @Test
    @Tag("long")
    void findsSkippedSync(@TempDir Path directory) throws Exception {
        try (FaultHarness harness = new FaultHarness(directory, "1x4")) {
            harness.start();
            Injection victim = harness.victim(1);
            victim.restartWith(Map.of("LD_PRELOAD", "libeatmydata.so"));
            // Only the clients' writes are to be lost, not the files that the server needs to
            // start.
            for (DiskImage disk : victim.allDisks()) {
                Shell.script("sync --file-system $1", disk.root());
            }
            assertThatThrownBy(() -> harness.inject(Fault.POWER_CUT))
                    .message()
                    .containsAnyOf("lost writes", "NoSuchKey", "the event log lost records");
        }
    }

    /** Changes objects without the knowledge of the checks. */
    static void findsPlantedDefects(FaultHarness harness) {
        VerifiedLoad load = harness.cluster().load();
        TestBucketClient s3 = load.client(harness.cluster().machines().getFirst().endpoint());
        harness.registers().plantStaleRead(s3);
        assertThatThrownBy(harness.registers()::check).hasMessageContaining("not linearizable");

        String lost = s3.keys("SMALL").getFirst();
        s3.delete(lost);
        assertThatThrownBy(load::verifyAll).hasMessageContainingAll("lost writes", lost);
    }
}
