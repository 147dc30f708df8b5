package io.cyxcloud.placement.integrity;

import io.cyxcloud.events.chunk.PlacementEvent;
import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.placement.chunk.ChunkChangelog;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds placements that the chunk store has folded but the log has lost. Unlike a command, a
 * placement only states where shards are, so it can be appended again in any order. Without it, a
 * committed object could not be read after a rebuild.
 */
public final class LostPlacements {
    /** 2^64 divided by the golden ratio: spreads consecutive chunk indexes over all bits. */
    private static final long SPREAD = 0x9e3779b97f4a7c15L;

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private LostPlacements() {}

    /**
     * Reads one partition of the placements and of the chunk changelog. Blocking. Needs 16 bytes of
     * memory for each placement in the partition and in the checkpoint.
     *
     * @param changelog a partition of the chunk store's changelog, which no task is writing
     * @param base the checkpoint from which the folds will continue; without rows if there is none
     * @throws org.apache.kafka.common.KafkaException if a leader does not respond
     */
    public static List<ChunkPlaced> find(
            KafkaAccess kafka, TopicPartition changelog, int partitionCount, CheckpointCut base) {
        try (RecordCursor cursor = RecordCursor.uncommitted(kafka, TIMEOUT)) {
            long[] logged = loggedChunks(cursor, changelog.partition(), partitionCount, base);
            Map<ChunkId, ChunkPlaced> lost = new LinkedHashMap<>();
            var _ = cursor.open(changelog);
            for (var row = cursor.from(0); row != null; row = cursor.from(row.offset() + 1)) {
                ChunkId chunk = ChunkChangelog.chunk(row.key()).orElse(null);
                if (chunk != null && Arrays.binarySearch(logged, hash(chunk)) < 0) {
                    lost.remove(chunk); // The newest version of a row wins.
                    ChunkChangelog.placement(chunk, row.value())
                            .ifPresent(placed -> lost.put(chunk, placed));
                }
            }
            return List.copyOf(lost.values());
        }
    }

    /** Returns the sorted hashes of the chunks that have a placement in the log or the base. */
    private static long[] loggedChunks(
            RecordCursor cursor, int partition, int partitionCount, CheckpointCut base) {
        RecordDecoder<PlacementEvent> decoder =
                RecordDecoder.strict(Topics.PLACEMENTS, () -> partitionCount);
        LongStream.Builder hashes = base.takePlaced(partition);
        var _ = cursor.open(new TopicPartition(Topics.PLACEMENTS.name(), partition));
        for (var record = cursor.from(0);
                record != null;
                record = cursor.from(record.offset() + 1)) {
            if (decoder.read(record).orElse(null) instanceof ChunkPlaced placed) {
                hashes.add(hash(placed.chunk()));
            }
        }
        long[] sorted = hashes.build().toArray();
        Arrays.sort(sorted);
        return sorted;
    }

    static long hash(ChunkId chunk) {
        UUID stream = chunk.stream().value();
        return (stream.getMostSignificantBits() * SPREAD + stream.getLeastSignificantBits())
                        * SPREAD
                + chunk.index();
    }
}
