package io.cyxcloud.e2e.recovery;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.cli.CyxCloud;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.server.backup.BackupStore;
import io.cyxcloud.server.clusterfiles.NodeFiles;
import io.cyxcloud.server.clusterfiles.OfflineDisks;
import io.cyxcloud.server.machine.disk.Disk;
import io.cyxcloud.server.machine.run.MachineOptions;
import io.cyxcloud.server.process.DirectoryTree;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.tools.restore.RestorePlanner;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/**
 * After the loss of all brokers and state stores, the nodes' disks and the key file restore the
 * cluster, and yield all objects without it.
 */
@Tag("faults")
@Tag("concurrent")
class DisasterIT {
    private static final Logger LOG = LoggerFactory.getLogger(DisasterIT.class);
    private static final int OBJECTS = 20;

    @Test
    void drillRecoversEverything(@TempDir Path directory) throws Exception {
        Path scratch = directory.resolve("drill");
        StringWriter err = new StringWriter();
        StringWriter out = new StringWriter();
        CommandLine line = CyxCloud.commandLine();
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        int status =
                line.execute(
                        "dr",
                        "drill",
                        "--in",
                        scratch.toString(),
                        "--objects",
                        String.valueOf(OBJECTS),
                        "--json",
                        "--set",
                        "node.capacity=4GiB");
        assertThat(status).as("%s%s", err, out).isZero();
        JsonNode report = Json.MAPPER.readTree(out.toString());
        LOG.info("{}", report);
        assertThat(report.required("objectCount").asInt()).isEqualTo(OBJECTS);
        assertThat(report.required("salvaged").required("objectCount").asInt()).isEqualTo(OBJECTS);
        assertThat(Commands.output("log", "verify", "--from", scratch.resolve("export").toString()))
                .contains("intact: a checkpoint and", "complete as of");

        List<Disk> disks =
                MachineOptions.disksIn(scratch.resolve("data"), 4).stream()
                        .map(path -> Disk.in(path).orElseThrow())
                        .toList();
        List<String> recover = new ArrayList<>(List.of("log", "recover"));
        for (Disk disk : disks) {
            DirectoryTree.delete(disk.log());
            recover.add(disk.root().toString());
        }
        assertThatThrownBy(() -> MachineCluster.start(scratch.resolve("data"), disks.size()))
                .hasMessageContaining("log recover");
        assertThat(Commands.output(recover.toArray(String[]::new)))
                .contains("of log 000001-", "recovery point: ");
        assertEpochsIncrease(disks);
    }

    /** Reads the checkpoint that the cluster wrote after its recovery. */
    private static void assertEpochsIncrease(List<Disk> all) throws IOException {
        AvroCodec<ClusterMap> codec = AvroCodec.forEvents(ClusterMap.class);
        List<Long> epochs = new ArrayList<>();
        try (OfflineDisks disks =
                OfflineDisks.open(all.stream().map(Disk::shards).toList(), LOG::info)) {
            BackupStore backup =
                    NodeFiles.ofDisks(disks, FileKeyProvider.open(all.getFirst().keyFile()));
            RestorePlanner.choose(backup, null, LOG::info)
                    .readRecords(record -> {
                        if (record.topic().equals(Topics.CLUSTER_MAP.baseName())
                                && requireNonNull(record.value()).size() > 0) {
                            epochs.add(codec.decode(record.value().toArray()).epoch());
                        }
                    });
        }
        assertThat(epochs).isNotEmpty().isSorted().doesNotHaveDuplicates();
    }
}
