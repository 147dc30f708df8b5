package io.cyxcloud.kafka.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.runtime.access.ClusterTls;
import io.cyxcloud.testkit.TestAuthority;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.Snapshots;
import org.apache.kafka.storage.internals.log.LogFileUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the names that Kafka could change without an error from the compiler or at a start. */
class KafkaNamesTest {
    @Test
    void kafkaKnowsEverySettingOfAReplica(@TempDir Path directory) {
        TlsFiles tls = new TestAuthority(directory).issue("broker", "b1");
        var address = new ReplicaSetting.Address("127.0.0.1", 1);
        var setting =
                new ReplicaSetting("d1", directory, "", address, address, address, List.of(), tls);
        Set<String> names =
                new HashSet<>(BrokerServer.replicaProperties(setting, 1).stringPropertyNames());
        names.removeAll(ClusterTls.properties(tls).keySet());
        names.removeAll(KafkaConfig.configDef().names());

        assertThat(names).containsExactly(JmxReporter.EXCLUDE_CONFIG);
    }

    @Test
    void filesThatAShortRunDoesNotCreateKeepTheirNames() {
        assertThat(
                        List.of(
                                LogFileUtils.SWAP_FILE_SUFFIX,
                                LogFileUtils.DELETED_FILE_SUFFIX,
                                LogFileUtils.STRAY_DIR_SUFFIX))
                .containsExactly(".swap", ".deleted", "-stray");
        assertThat(Snapshots.snapshotPath(Path.of("log"), new OffsetAndEpoch(7, 2)))
                .hasFileName("00000000000000000007-0000000002.checkpoint");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "kafka/server/BrokerServer | controller to approve controlled shutdown",
                "org/apache/kafka/coordinator/common/runtime/CoordinatorLoaderImpl | Coordinator loader is closed",
                "kafka/cluster/Partition | exist in the leader node",
                "org/apache/kafka/raft/QuorumState | smaller than last written",
                "kafka/server/ReplicaManager | to exist, but it was missing. Creating...",
                "kafka/server/ReplicaManager | org/apache/kafka/common/utils/Exit",
                "org/apache/kafka/storage/internals/log/LogLoader | Could not find offset index file",
                "org/apache/kafka/streams/processor/internals/StateDirectory | Using an OS temp directory",
                "org/apache/kafka/storage/internals/log/LogCleanerManager | cleaner-offset-checkpoint"
            })
    void kafkaStillUses(String type, String constant) throws IOException {
        try (InputStream in = KafkaConfig.class.getResourceAsStream("/" + type + ".class")) {
            String compiled =
                    new String(
                            Objects.requireNonNull(in).readAllBytes(), StandardCharsets.ISO_8859_1);
            assertThat(compiled.contains(constant)).isTrue();
        }
    }
}
