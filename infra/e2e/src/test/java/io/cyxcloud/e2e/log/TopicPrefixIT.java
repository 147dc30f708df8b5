package io.cyxcloud.e2e.log;

import static io.cyxcloud.testkit.cluster.TestBucketClient.content;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.KeyFile;
import io.cyxcloud.ingest.keys.KeySet;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.log.RequiredTopic;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a cluster under a topic prefix. Destroying a master key version needs a cluster of its own
 * too, and touches every kind of client, so it is the workload.
 */
@Tag("faults")
@Tag("long")
class TopicPrefixIT {
    private static final String PREFIX = "team-a.";
    private static final List<String> INTERNAL =
            List.of("__consumer_offsets", "__transaction_state");
    private static final Map<String, Integer> SIZES =
            Map.of("empty", 0, "inline", 100, "packed", 100_000, "streamed", 3 << 20);

    @Test
    void aPrefixedClusterDestroysAKeyVersionAndEveryTopicHasABound(@TempDir Path directory)
            throws Exception {
        try (PrefixedCluster cluster = new PrefixedCluster(directory, PREFIX)) {
            cluster.start();
            cluster.startWorker();
            cluster.run(0, "user", "create", "alice", "--tenant");
            String created = cluster.run(0, "user", "key", "create", "alice", "--json");
            JsonNode key =
                    Json.MAPPER.readTree(
                            created.lines()
                                    .filter(line -> line.startsWith("{"))
                                    .findFirst()
                                    .orElseThrow());
            try (TestBucketClient bucket =
                    cluster.bucket(
                            "keys", key.get("accessKey").asText(), key.get("secret").asText())) {
                await().atMost(TestServer.WAIT_MAX)
                        .ignoreExceptions()
                        .until(() -> bucket.client().listBuckets().join() != null);
                bucket.createBucket();
                SIZES.forEach(bucket::put);
                cluster.run(0, "log", "checkpoint");

                destroyTheMasterKeyVersion(cluster, bucket);
                cluster.run(0, "topics", "grow", "8", "--yes");
                for (int i = 0; i < 16; i++) { // Half of their streams are in new partitions.
                    String name = "grown-" + i;
                    bucket.put(name, 100_000);
                    assertThat(bucket.get(name)).isEqualTo(content(name, 100_000));
                }

                SIZES.forEach((name, size) ->
                        assertThat(bucket.get(name)).isEqualTo(content(name, size)));
            }
            assertNamesAndBounds(cluster);
        }
    }

    private static void destroyTheMasterKeyVersion(PrefixedCluster cluster, TestBucketClient bucket)
            throws Exception {
        KeySet keys =
                KeyFile.change(
                        cluster.keyFile(),
                        null,
                        all -> all.rotate(KeySet.MASTER, System.currentTimeMillis()));
        String old = keys.retired(Long.MAX_VALUE - 1).getFirst().id();
        String[] destroy = {"keys", "destroy", old, "--yes", "--set", "ingest.lease=1ms"};

        assertThat(cluster.run(1, destroy))
                .contains("4 object versions need", "1 secret needs")
                .containsPattern("backup (files need|file needs)");
        assertThat(cluster.run(0, "keys", "rewrap"))
                .contains("rewrapped 4 object versions, 1 secret and");
        // The secret's event becomes visible with the next commit, and the leader may have been
        // writing a file with the old version.
        await().atMost(TestServer.WAIT_MAX.multipliedBy(3))
                .until(() -> {
                    if (cluster.tryRun(destroy).exitCode() == 0) {
                        return true;
                    }
                    cluster.run(0, "keys", "rewrap");
                    return false;
                });

        assertThat(FileKeyProvider.open(cluster.keyFile()).isDestroyed(old)).isTrue();
        // Processes reload the key file within half a second.
        await().during(Duration.ofSeconds(1))
                .atMost(TestServer.WAIT_MAX)
                .ignoreExceptions()
                .until(() -> bucket.keys().size() == SIZES.size());
    }

    private static void assertNamesAndBounds(PrefixedCluster cluster) throws Exception {
        List<String> bounded =
                RequiredTopic.all(new ConfigLoader().load().kafka()).stream()
                        .map(topic -> PREFIX + topic.name())
                        .toList();
        try (Admin admin = Admin.create(cluster.kafka().with(Map.of()))) {
            assertThat(admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get())
                    .containsAll(INTERNAL)
                    .filteredOn(name -> !INTERNAL.contains(name))
                    .containsExactlyInAnyOrderElementsOf(bounded);
            for (String name : INTERNAL) {
                var topic = new ConfigResource(ConfigResource.Type.TOPIC, name);
                assertThat(admin.describeConfigs(List.of(topic)).all().get().values())
                        .extracting(config -> config.get("segment.bytes").value())
                        .containsExactly("2621440");
            }
            assertThat(admin.listGroups().all().get())
                    .extracting(GroupListing::groupId)
                    .isNotEmpty()
                    .allMatch(id -> id.startsWith(PREFIX + "cyx-"));
            assertThat(admin.listTransactions().all().get())
                    .extracting(TransactionListing::transactionalId)
                    .isNotEmpty()
                    .allMatch(id -> id.startsWith(PREFIX + "cyx-"));
        }
    }
}
