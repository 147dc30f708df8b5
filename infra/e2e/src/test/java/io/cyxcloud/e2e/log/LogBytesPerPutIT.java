package io.cyxcloud.e2e.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.chunk.ChunkEvent.ChunkComplete;
import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectEvent.ObjectCommitted;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Checks that the commands and events of a large PUT are per object and disk, not per stripe. */
@ExtendWith(SharedCluster.class)
class LogBytesPerPutIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int SIZE = 16 << 20;

    private final TestBucketClient objects;
    private final KafkaAccess log;

    LogBytesPerPutIT(TestCluster cluster, TestBucketClient objects) {
        this.objects = objects;
        this.log = cluster.kafka();
    }

    @Test
    void sixteenMibLeaveOnePlacementAndAtMostFourKilobytes() {
        try (LogReader reader = new LogReader(log, Map.of())) {
            List<TopicPartition> partitions = new ArrayList<>();
            Topics.ALL.forEach(topic -> partitions.addAll(reader.partitions(topic.name())));
            reader.seek(reader.endOffsets(partitions));

            // A client that stalls in its first MiB gets smaller chunks by design, so try again.
            Upload upload =
                    await().atMost(TIMEOUT.multipliedBy(2))
                            .until(this::upload, done -> done.manifest().chunkCount() == 1);
            String key = upload.key();
            StreamId stream = upload.manifest().stream();
            await().atMost(TIMEOUT)
                    .until(() ->
                            read(Topics.CHUNK_EVENTS, ChunkComplete.class).stream()
                                    .anyMatch(event -> event.chunk().stream().equals(stream)));
            assertThat(read(Topics.PLACEMENTS, ChunkPlaced.class))
                    .filteredOn(event -> event.chunk().stream().equals(stream))
                    .hasSize(1);
            assertThat(read(Topics.SHARD_EVENTS, ShardStored.class))
                    .filteredOn(event -> event.shard().chunk().stream().equals(stream))
                    .hasSize(14);

            String id = text(RecordKeys.ofStream(stream));
            AtomicLong bytes = new AtomicLong();
            reader.catchUp(record -> {
                StringBuilder all = new StringBuilder(text(record.key()) + text(record.value()));
                for (Header header : record.headers()) {
                    all.append(header.key()).append(text(header.value()));
                }
                if (all.indexOf(id) >= 0 || all.indexOf(key) >= 0) {
                    bytes.addAndGet(all.length());
                }
            });
            assertThat(bytes.get()).as("keys, values and headers").isBetween(1_000L, 4_000L);
        }
    }

    private record Upload(String key, StreamManifest manifest) {}

    private Upload upload() {
        String key = UUID.randomUUID().toString();
        objects.put(key, SIZE);
        assertThat(objects.get(key)).isEqualTo(TestBucketClient.content(key, SIZE));
        return new Upload(
                key,
                await().atMost(TIMEOUT)
                        .until(() -> streamsOf(key), found -> !found.isEmpty())
                        .getFirst());
    }

    private List<StreamManifest> streamsOf(String key) {
        return read(Topics.OBJECT_EVENTS, ObjectCommitted.class).stream()
                .filter(commit -> commit.key().equals(key))
                .map(commit -> ((Streamed) commit.version().body()).streams().getFirst())
                .toList();
    }

    private <T, E extends T> List<E> read(Topic<T> topic, Class<E> type) {
        List<E> found = new ArrayList<>();
        EventTail.readAll(
                log,
                topic,
                (_, _, event) -> {
                    if (type.isInstance(event)) {
                        found.add(type.cast(event));
                    }
                });
        return found;
    }

    /** Returns one character per byte. */
    private static String text(byte @Nullable [] bytes) {
        return bytes == null ? "" : new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
