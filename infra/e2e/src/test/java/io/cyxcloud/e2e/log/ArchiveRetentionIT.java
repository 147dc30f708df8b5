package io.cyxcloud.e2e.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.billing.usage.UsageLog;
import io.cyxcloud.billing.usage.core.DayRange;
import io.cyxcloud.events.log.EventFeed;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.usage.AccountKind;
import io.cyxcloud.events.usage.AccountUsage;
import io.cyxcloud.events.usage.Day;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.runtime.context.LogHistory;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leader of a real cluster expires all events of some objects, which are still billed. */
@Tag("faults")
@Tag("long")
class ArchiveRetentionIT {
    private static final int OBJECT_COUNT = 8;

    @Test
    void usageIsExactAfterTheCommitsHaveExpired(@TempDir Path data) throws Exception {
        try (MachineCluster cluster =
                        MachineCluster.start(
                                data,
                                2,
                                "log.checkpoints=true",
                                "log.backupEvery=5s",
                                "log.archiveRetention=4s");
                TestBucketClient objects = new TestBucketClient(cluster, "kept");
                LogHistory history =
                        new LogHistory(cluster.configuration(PeerRole.METADATA).load())) {
            objects.createBucket();
            for (int round = 1; round <= 2; round++) {
                for (int i = 0; i < OBJECT_COUNT; i++) {
                    objects.put("key-" + round + "-" + i, 1_000);
                }
                objects.delete("key-1-" + round);
                Commands.output("log", "checkpoint", "--truncate", "--data", data.toString());
                await().atMost(Duration.ofMinutes(1))
                        .pollInterval(Duration.ofSeconds(1))
                        .ignoreExceptions() // A file can expire while it is read.
                        .until(() -> clientEvents(history.kafka()).isEmpty());
            }

            Day tomorrow = Day.of(System.currentTimeMillis()).plus(1);
            UsageLog usage = new UsageLog(history.kafka());
            assertThat(
                            usage.derive(DayRange.of(tomorrow, tomorrow), null)
                                    .statements()
                                    .getFirst()
                                    .lines())
                    .filteredOn(line -> line.kind() == AccountKind.TENANT)
                    .extracting(AccountUsage::byteHours)
                    .containsExactly(24L * 1_000 * (2 * OBJECT_COUNT - 2));
            assertThat(Commands.output(1, "usage", "close", "--data", data.toString()))
                    .contains("cannot be closed", "log.archiveRetention");
        }
    }

    private static List<Object> clientEvents(KafkaAccess kafka) {
        List<Object> events = new ArrayList<>();
        EventFeed feed = new EventFeed(kafka, Map.of(Topics.OBJECT_EVENTS, 0L));
        try {
            feed.drain(entry -> events.add(entry.value()));
        } finally {
            feed.closeIdle();
        }
        events.removeIf(event ->
                !(event instanceof ObjectEvent.ObjectCommitted committed)
                        || committed.bucket().equals(SystemBucket.ID));
        return events;
    }
}
