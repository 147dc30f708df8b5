package io.cyxcloud.placement.integrity;

import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.chunk.ChunkChangelog;
import io.cyxcloud.placement.chunk.core.ReferenceChecksum;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.runtime.RecordAnchor;
import io.cyxcloud.placement.store.StoreKeys;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * The position of a checkpoint's stores in the log. It decides whether the folds can continue from
 * the checkpoint after a loss, and which derived records belong to it. Not thread-safe.
 *
 * <p>Add all rows first, then the stream events in offset order, and then call {@link #mismatch}.
 */
public final class CheckpointCut {
    private record Route(int objectPartition, int chunkPartition) {}

    private static final byte REFERENCES = StoreKeys.referenceChecksum(0).get()[0];

    private final Map<TopicPartition, RecordAnchor> anchors = new HashMap<>();
    private final Map<Route, Long> sent = new HashMap<>();
    private final Map<Route, ReferenceChecksum> received = new HashMap<>();
    private final Map<Integer, LongStream.Builder> placed = new HashMap<>();

    /** Adds a row of a store's image. */
    public void addRow(AggregateKind kind, int partition, byte[] key, byte[] value) {
        if (key[0] == REFERENCES && kind == AggregateKind.OBJECTS) {
            sent.put(new Route(partition, otherPartition(key)), ByteBuffer.wrap(value).getLong());
        } else if (key[0] == REFERENCES && kind == AggregateKind.CHUNKS) {
            received.put(
                    new Route(otherPartition(key), partition), ReferenceChecksum.fromRow(value));
        } else if (key.length == 2 && key[0] == 0 && key[1] < kind.inputs().size()) {
            ByteBuffer row = ByteBuffer.wrap(value);
            anchors.put(
                    new TopicPartition(kind.inputs().get(key[1]), partition),
                    new RecordAnchor(row.getLong(), row.getInt()));
        } else if (kind == AggregateKind.CHUNKS) {
            ChunkChangelog.chunk(key)
                    .filter(_ -> ChunkChangelog.isPlaced(value))
                    .ifPresent(chunk ->
                            placed.computeIfAbsent(partition, _ -> LongStream.builder())
                                    .add(LostPlacements.hash(chunk)));
        }
    }

    /** Adds one of the checkpoint's stream events. */
    public void addStreamEvent(int partition, long offset, StreamEvent event) {
        if (event instanceof StreamEvent.ForStream reference
                && !hasApplied(Topics.STREAM_EVENTS, partition, offset)
                && includes(partition, offset, event)) {
            received.compute(
                    new Route(reference.partition(), partition),
                    (_, sum) -> (sum == null ? ReferenceChecksum.EMPTY : sum).add(reference));
        }
    }

    /** Returns whether the stores have folded the record of a source topic. */
    public boolean hasApplied(Topic<?> source, int partition, long offset) {
        RecordAnchor anchor = anchors.get(new TopicPartition(source.name(), partition));
        return anchor != null && offset <= anchor.offset();
    }

    /**
     * Returns whether a stream event belongs to the checkpoint. The others come from later
     * commands, which are folded again unless they are lost.
     */
    public boolean includes(int partition, long offset, StreamEvent event) {
        return hasApplied(Topics.STREAM_EVENTS, partition, offset)
                || switch (event) {
                    case StreamEvent.ForStream e -> hasCommand(e.partition(), e.offset());
                    case StreamEvent.ObjectWatermark e -> hasCommand(e.partition(), e.offset());
                    case StreamEvent.HistoryTrimmed e -> hasCommand(e.partition(), e.offset());
                    case StreamEvent.DisksDown _ -> true;
                };
    }

    /**
     * Returns why the folds cannot continue from the checkpoint; empty if they can. Blocking.
     *
     * @param sources all partitions of the folds' inputs, except those of the stream events
     */
    public Optional<String> mismatch(RecordCursor log, Collection<TopicPartition> sources) {
        for (TopicPartition source : sources) {
            Optional<String> mismatch = RecordAnchor.mismatch(log, source, anchors.get(source));
            if (mismatch.isPresent()) {
                return mismatch;
            }
        }
        // A checkpoint that was written between a loss and its detection has valid anchors.
        return Stream.concat(sent.keySet().stream(), received.keySet().stream())
                .filter(route ->
                        sent.getOrDefault(route, 0L)
                                != received.getOrDefault(route, ReferenceChecksum.EMPTY).sum())
                .findFirst()
                .map(route ->
                        "its references from object partition %d to chunk partition %d do not match"
                                .formatted(route.objectPartition(), route.chunkPartition()));
    }

    /** Removes and returns the hashes of the chunks of a partition that have a placement. */
    LongStream.Builder takePlaced(int partition) {
        return Objects.requireNonNullElseGet(placed.remove(partition), LongStream::builder);
    }

    private boolean hasCommand(int partition, long offset) {
        return hasApplied(Topics.OBJECT_COMMANDS, partition, offset);
    }

    private static int otherPartition(byte[] key) {
        return ByteBuffer.wrap(key).getInt(1);
    }
}
