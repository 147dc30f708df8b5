package io.cyxcloud.infra.e2e;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.infra.CyxCloud;
import io.cyxcloud.infra.archive.ArchiveFolder;
import io.cyxcloud.infra.archive.CutChain;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/**
 * After the loss of all brokers and state stores, the export and the nodes' shards restore the cluster, and the nodes' disks alone yield all objects.
 */
class DisasterIT {
    private static final Logger LOG = LoggerFactory.getLogger(DisasterIT.class);
    private static final int OBJECTS = 20;

    @Test
    void theDrillBringsEverythingBack(@TempDir Path folder) throws Exception {
        Path scratch = folder.resolve("drill");
        StringWriter said = new StringWriter();
        StringWriter out = new StringWriter();
        CommandLine line = CyxCloud.commandLine();
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(said, true));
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
        assertThat(status).as("%s%s", said, out).isZero();
        JsonNode report = new ObjectMapper().readTree(out.toString());
        LOG.info("{}", report);
        assertThat(report.required("objectCount").asInt()).isEqualTo(OBJECTS);
        assertThat(report.required("lateObjectsBack").asInt())
                .as("objects written after the export")
                .isZero();
        assertThat(report.required("salvaged").required("objectCount").asInt())
                .as("objects written before and after the export, all salvaged from the disks")
                .isEqualTo(OBJECTS + 3);
        List<LoggedRecord> before = records(scratch.resolve("export"));
        List<LoggedRecord> after = records(scratch.resolve("export-after"));
        commandsAreWhereTheyWere(before, after);
        nothingIsToldTwice(after);
        theClusterMapWentOn(after);
        assertThat(Commands.said("log", "verify", "--from", scratch.resolve("export").toString()))
                .contains("intact", "complete as of");
    }

    private static void commandsAreWhereTheyWere(
            List<LoggedRecord> before, List<LoggedRecord> after) {
        List<LoggedRecord> commands =
                before.stream().filter(r -> Topics.isPositioned(r.topic())).toList();
        assertThat(commands).hasSizeGreaterThan(OBJECTS);
        assertThat(new HashSet<>(after)).containsAll(commands);
    }

    private static void nothingIsToldTwice(List<LoggedRecord> after) {
        assertThat(
                        after.stream()
                                .filter(r -> r.topic().equals(Topics.OBJECT_EVENTS.name()))
                                .map(LoggedRecord::headers))
                .hasSizeGreaterThan(OBJECTS)
                .doesNotHaveDuplicates();
    }

    private static void theClusterMapWentOn(List<LoggedRecord> after) {
        AvroCodec<ClusterMap> codec = AvroCodec.ofEvents(ClusterMap.class);
        assertThat(
                        after.stream()
                                .filter(r -> r.topic().equals(Topics.CLUSTER_MAP.name()))
                                .map(r -> codec.decode(requireNonNull(r.value()).toArray()).epoch())
                                .toList())
                .isSorted()
                .doesNotHaveDuplicates();
    }

    private static List<LoggedRecord> records(Path export) throws IOException {
        CutChain chain = new CutChain(new ArchiveFolder(export));
        List<LoggedRecord> records = new ArrayList<>();
        chain.walk(chain.lastWhole(), (_, step) -> records.addAll(step));
        return records;
    }
}
