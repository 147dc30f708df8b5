package io.cyxcloud.e2e.recovery;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.cli.CyxCloud;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.server.backup.DirectoryBackupStore;
import io.cyxcloud.server.backup.ManifestChain;
import io.cyxcloud.testkit.cluster.Commands;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/**
 * After the loss of all brokers and state stores, the export and the nodes' shards restore the
 * cluster, and the nodes' disks alone yield all objects.
 */
@Tag("faults")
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
                        "dev.nodeCapacity=4GiB");
        assertThat(status).as("%s%s", err, out).isZero();
        JsonNode report = Json.MAPPER.readTree(out.toString());
        LOG.info("{}", report);
        assertThat(report.required("objectCount").asInt()).isEqualTo(OBJECTS);
        assertThat(report.required("lateRecoveredCount").asInt())
                .as("objects written after the export")
                .isZero();
        assertThat(report.required("salvaged").required("objectCount").asInt())
                .as("objects written before and after the export, all salvaged from the disks")
                .isEqualTo(OBJECTS + 3);
        List<LoggedRecord> before = records(scratch.resolve("export"));
        List<LoggedRecord> after = records(scratch.resolve("export-after"));
        assertCommandOffsetsPreserved(before, after);
        assertNoDuplicateEvents(after);
        assertClusterMapEpochsIncrease(after);
        assertThat(Commands.output("log", "verify", "--from", scratch.resolve("export").toString()))
                .contains("intact", "complete as of");
    }

    private static void assertCommandOffsetsPreserved(
            List<LoggedRecord> before, List<LoggedRecord> after) {
        List<LoggedRecord> commands =
                before.stream().filter(r -> Topics.hasReferencedOffsets(r.topic())).toList();
        assertThat(commands).hasSizeGreaterThan(OBJECTS);
        assertThat(new HashSet<>(after)).containsAll(commands);
    }

    private static void assertNoDuplicateEvents(List<LoggedRecord> after) {
        assertThat(
                        after.stream()
                                .filter(r -> r.topic().equals(Topics.OBJECT_EVENTS.name()))
                                .map(LoggedRecord::headers))
                .hasSizeGreaterThan(OBJECTS)
                .doesNotHaveDuplicates();
    }

    private static void assertClusterMapEpochsIncrease(List<LoggedRecord> after) {
        AvroCodec<ClusterMap> codec = AvroCodec.forEvents(ClusterMap.class);
        assertThat(
                        after.stream()
                                .filter(r -> r.topic().equals(Topics.CLUSTER_MAP.name()))
                                .map(r -> codec.decode(requireNonNull(r.value()).toArray()).epoch())
                                .toList())
                .isSorted()
                .doesNotHaveDuplicates();
    }

    private static List<LoggedRecord> records(Path export) throws IOException {
        ManifestChain chain = new ManifestChain(new DirectoryBackupStore(export));
        List<LoggedRecord> records = new ArrayList<>();
        chain.scan(chain.lastConsistent(), (_, step) -> records.addAll(step));
        return records;
    }
}
