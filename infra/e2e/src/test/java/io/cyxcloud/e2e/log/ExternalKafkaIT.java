package io.cyxcloud.e2e.log;

import static io.cyxcloud.testkit.cluster.TestBucketClient.content;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs two clusters on one broker of an earlier Kafka release. It downloads the releases, so it
 * runs only with {@code -Pfaults,long}.
 */
@Tag("faults")
@Tag("long")
class ExternalKafkaIT {
    private static final Map<String, Integer> SIZES =
            Map.of("inline", 100, "packed", 100_000, "streamed", 3 << 20);

    @ParameterizedTest
    @ValueSource(strings = {"3.9.1", "4.1.1"})
    void clustersShareABrokerUnderTheirPrefixes(String version, @TempDir Path directory)
            throws Exception {
        try (ExternalKafka kafka = new ExternalKafka(directory.resolve("kafka"), version);
                var planned =
                        new PrefixedCluster(
                                directory.resolve("a"), "a.", kafka.settings("tenant"));
                var other =
                        new PrefixedCluster(directory.resolve("b"), "b-", kafka.settings("admin"));
                var imported =
                        new PrefixedCluster(
                                directory.resolve("c"), "c_", kafka.settings("admin"))) {
            kafka.runAsAdmin(
                    planned.runWithoutCluster(
                            "topics",
                            "create",
                            "--dry-run",
                            "--script",
                            "--principal",
                            "User:tenant"));
            planned.start();
            other.start();
            try (TestBucketClient first = planned.bucket("shared");
                    TestBucketClient second = other.bucket("shared")) {
                first.createBucket();
                second.createBucket();
                SIZES.forEach(first::put);
                second.put("other", 100);
                planned.run(0, "topics", "grow", "8", "--yes");
                planned.run(0, "log", "checkpoint", "--truncate");
                assertThat(second.keys()).containsExactly("other");
            }
            other.kill();

            planned.start();

            try (TestBucketClient first = planned.bucket("shared")) {
                assertThat(first.keys()).containsExactlyInAnyOrderElementsOf(SIZES.keySet());
                SIZES.forEach(
                        (key, size) -> assertThat(first.get(key)).isEqualTo(content(key, size)));
                first.put("later", 100);
            }
            assertThat(planned.run(1, "doctor"))
                    .containsPattern("ok +topics")
                    .containsPattern("ok +durability")
                    .contains("uses SASL_PLAINTEXT");
            String export = directory.resolve("export").toString();
            planned.run(0, "log", "export", "--to", export);
            imported.runWithoutCluster(
                    "recover",
                    "--yes",
                    "--accept-loss",
                    "--key-file=" + planned.keyFile(),
                    "--from",
                    export);
            // The log was truncated, and no metadata instance runs that could serve its archive.
            assertThat(
                            imported.runWithoutCluster(
                                    "events", "--topic", "object-events", "--no-archive", "--json"))
                    .contains("\"later\"");
        }
    }
}
