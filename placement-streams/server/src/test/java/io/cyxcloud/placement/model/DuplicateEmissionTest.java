package io.cyxcloud.placement.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.notification.BucketNotifications;
import io.cyxcloud.events.notification.EventType;
import io.cyxcloud.events.notification.NotificationRule;
import io.cyxcloud.events.notification.ObjectNotification;
import io.cyxcloud.events.object.ObjectCommand.ApplyBucketRules;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.runtime.EmittedOffsets;
import io.cyxcloud.placement.runtime.EventIds;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts empty stores on a log that already has a cluster map and the events of its first two
 * commands.
 */
class DuplicateEmissionTest {
    private static final long EPOCH = 7;

    private static final EmittedOffsets EMITTED =
            new EmittedOffsets() {
                @Override
                public ClusterMap clusterMap() {
                    return new ClusterMap(EPOCH, List.of());
                }

                @Override
                public long sourceOffset(Topic<?> events, int partition) {
                    return 1;
                }

                @Override
                public Origin origin(Topic<?> events, int partition, long sinceMs) {
                    return new Origin(2, Long.MAX_VALUE);
                }
            };

    private static final byte[] KEY = RecordKeys.ofText("k");

    @TempDir private Path stateDir;
    private PipedTopology topology;

    @BeforeEach
    void start() {
        topology = new PipedTopology(stateDir, EMITTED);
    }

    @AfterEach
    void stop() {
        topology.close();
    }

    @Test
    void refoldsCommandsWithoutEmittingDuplicates() {
        for (int i = 0; i < 4; i++) {
            topology.pipe(
                    Topics.OBJECT_COMMANDS,
                    KEY,
                    CommitObject.withoutAnnotations(
                            Given.command(i),
                            Given.BUCKET,
                            "key" + i,
                            Given.version(i, 1),
                            new Always()));
        }
        assertThat(topology.served().object(0).version(Given.BUCKET, "key0", null)).isNotNull();
        assertThat(topology.records(Topics.OBJECT_EVENTS))
                .extracting(event ->
                        new String(
                                event.headers().lastHeader(EventIds.EVENT_ID_HEADER).value(),
                                StandardCharsets.UTF_8))
                .containsExactly("cyx.object-commands/0/2/0", "cyx.object-commands/0/3/0");
    }

    @Test
    void aRebuildRepeatsNoNotification() {
        var rule =
                new NotificationRule(
                        "r", "arn:aws:sns:::t", List.of(EventType.OBJECT_CREATED), null, null);
        topology.pipe(
                Topics.OBJECT_COMMANDS,
                KEY,
                new ApplyBucketRules(
                        Given.command(9),
                        Given.BUCKET,
                        new BucketRules(1, BucketVersioning.ENABLED, false, null),
                        null,
                        new BucketNotifications("b", "o", List.of(rule))));
        for (int offset = 1; offset <= 3; offset++) {
            topology.pipe(
                    Topics.OBJECT_COMMANDS,
                    KEY,
                    CommitObject.withoutAnnotations(
                            Given.command(offset),
                            Given.BUCKET,
                            "key" + offset,
                            Given.version(offset, 1),
                            new Always()));
        }

        assertThat(topology.read(Topics.OBJECT_EVENTS)).hasSize(2);
        assertThat(topology.read(Topics.NOTIFICATIONS))
                .extracting(ObjectNotification::key)
                .containsExactly("key3");
        assertThat(new EmittedOffsets.Origin(2, 1_000).covers(1, 1_001))
                .as("a reused offset")
                .isFalse();
    }

    @Test
    void clusterMapContinuesFromLastEpoch() {
        topology.advanceSeconds(1, IntStream.of(1));
        AvroCodec<ClusterMap> codec = AvroCodec.forEvents(ClusterMap.class);
        assertThat(topology.records(Topics.CLUSTER_MAP))
                .first()
                .satisfies(
                        map -> assertThat(codec.decode(map.value()).epoch()).isEqualTo(EPOCH + 1));
    }
}
