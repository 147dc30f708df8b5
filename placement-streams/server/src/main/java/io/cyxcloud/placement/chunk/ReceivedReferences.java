package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.chunk.StreamEvent.ObjectWatermark;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.chunk.core.ReferenceChecksum;
import io.cyxcloud.placement.runtime.LogEvidence;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.HashMap;
import java.util.Map;

/**
 * Stores a chunk partition's {@link ReferenceChecksum} for each object partition. Confined to the
 * task's thread.
 */
final class ReceivedReferences {
    private final Rows rows;
    private final LogEvidence evidence;
    private final Map<Integer, ReferenceChecksum> cached = new HashMap<>();

    ReceivedReferences(Rows rows, LogEvidence evidence) {
        this.rows = rows;
        this.evidence = evidence;
    }

    void add(StreamEvent.ForStream event) {
        ReferenceChecksum after = from(event.partition()).add(event);
        cached.put(event.partition(), after);
        rows.putBytes(StoreKeys.referenceChecksum(event.partition()), after.toRow());
    }

    /** Returns whether the watermark may advance time here. A mismatch is reported. */
    boolean accepts(ObjectWatermark watermark) {
        return switch (from(watermark.partition()).compare(watermark)) {
            case MATCHES -> true;
            case OUTDATED -> false;
            case DIFFERS -> {
                evidence.report(
                        "the references in %s do not match the commands in %s-%d"
                                .formatted(
                                        Topics.STREAM_EVENTS,
                                        Topics.OBJECT_COMMANDS,
                                        watermark.partition()));
                yield false;
            }
        };
    }

    private ReferenceChecksum from(int objectPartition) {
        return cached.computeIfAbsent(objectPartition, this::load);
    }

    private ReferenceChecksum load(int objectPartition) {
        byte[] bytes = rows.findBytes(StoreKeys.referenceChecksum(objectPartition));
        return bytes == null ? ReferenceChecksum.EMPTY : ReferenceChecksum.fromRow(bytes);
    }
}
