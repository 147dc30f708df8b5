package io.cyxcloud.e2e.disks;

import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkComplete;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkDegraded;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkLost;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkReleased;
import io.cyxcloud.events.chunk.ChunkEvent.QuorumMissing;
import io.cyxcloud.events.chunk.ChunkEvent.QuorumSatisfied;
import io.cyxcloud.events.chunk.ChunkEvent.ShardsDraining;
import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.repair.RepairEvent.ShardRelocated;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;

/** Reads the latest health event of each chunk from the log. */
final class ChunkEventLog {
    private static final Duration EVENT_TIMEOUT = Duration.ofSeconds(90);

    private final KafkaAccess log;

    ChunkEventLog(TestCluster cluster) {
        this.log = cluster.kafka();
    }

    /** Waits until exactly {@code count} chunks are complete and returns them. */
    Set<ChunkId> awaitComplete(int count) {
        Awaitility.await(count + " complete chunks")
                .atMost(EVENT_TIMEOUT)
                .until(() -> complete().size() == count);
        return complete();
    }

    /** Returns the chunks of a storage class. */
    Set<ChunkId> placed(String storageClass) {
        return placements(storageClass).stream()
                .map(ChunkPlaced::chunk)
                .collect(Collectors.toSet());
    }

    /** Returns the placements of a storage class's chunks. */
    List<ChunkPlaced> placements(String storageClass) {
        return read(Topics.PLACEMENTS).stream()
                .filter(ChunkPlaced.class::isInstance)
                .map(ChunkPlaced.class::cast)
                .filter(placed -> placed.storageClass().equals(storageClass))
                .toList();
    }

    /** Returns the shards of these chunks that repair has rebuilt or moved. */
    List<ShardRelocated> relocated(Set<ChunkId> chunks) {
        return read(Topics.REPAIR_EVENTS).stream()
                .filter(ShardRelocated.class::isInstance)
                .map(ShardRelocated.class::cast)
                .filter(moved -> chunks.contains(moved.shard().chunk()))
                .toList();
    }

    /** Returns the repair commands for these chunks. */
    List<RepairScheduled> repairs(Set<ChunkId> chunks) {
        return read(Topics.REPAIR_COMMANDS).stream()
                .map(RepairScheduled.class::cast)
                .filter(command -> chunks.contains(command.shard().chunk()))
                .toList();
    }

    /** Returns the timestamp of the first event that reported each shard missing, in Unix ms. */
    Map<ShardId, Long> firstMissingMs() {
        Map<ShardId, Long> first = new HashMap<>();
        EventTail.readAll(
                log,
                Topics.CHUNK_EVENTS,
                (_, timestampMs, event) -> {
                    if (event instanceof ChunkDegraded degraded) {
                        for (int index : degraded.missing()) {
                            first.putIfAbsent(new ShardId(event.chunk(), index), timestampMs);
                        }
                    }
                });
        return first;
    }

    /** Waits until the latest event of at least one chunk matches the condition. */
    void awaitAny(Set<ChunkId> chunks, String description, Predicate<ChunkEvent> condition) {
        Awaitility.await(description)
                .atMost(EVENT_TIMEOUT)
                .until(() -> {
                    Map<ChunkId, ChunkEvent> last = last();
                    return chunks.stream().anyMatch(chunk -> condition.test(last.get(chunk)));
                });
    }

    /** Waits until the latest event of every chunk matches the condition. */
    void await(Set<ChunkId> chunks, String description, Predicate<ChunkEvent> condition) {
        Awaitility.await(description)
                .atMost(EVENT_TIMEOUT)
                .until(() -> {
                    Map<ChunkId, ChunkEvent> last = last();
                    return chunks.stream().allMatch(chunk -> condition.test(last.get(chunk)));
                });
    }

    private Set<ChunkId> complete() {
        Map<ChunkId, ChunkEvent> last = last();
        last.values().removeIf(event -> !(event instanceof ChunkComplete));
        return last.keySet();
    }

    private <T> List<T> read(Topic<T> topic) {
        List<T> all = new ArrayList<>();
        EventTail.readAll(log, topic, (position, timestampMs, event) -> all.add(event));
        return all;
    }

    private Map<ChunkId, ChunkEvent> last() {
        Map<ChunkId, ChunkEvent> last = new HashMap<>();
        for (ChunkEvent event : read(Topics.CHUNK_EVENTS)) {
            switch (event) {
                case ChunkComplete _, ChunkDegraded _, ChunkLost _ ->
                        last.put(event.chunk(), event);
                case ChunkReleased _ -> last.remove(event.chunk());
                case QuorumSatisfied _, QuorumMissing _, ShardsDraining _ -> {}
            }
        }
        return last;
    }
}
