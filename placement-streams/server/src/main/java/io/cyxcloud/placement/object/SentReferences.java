package io.cyxcloud.placement.object;

import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.placement.chunk.core.ReferenceChecksum;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The checksums of the references and releases that an object partition's commands imply, one for
 * each chunk partition; see {@link ReferenceChecksum}. Confined to the task's thread.
 */
final class SentReferences {
    private final Rows rows;
    private final int chunkPartitionCount;
    private final Map<Integer, Long> sums = new HashMap<>();

    SentReferences(Rows rows, int chunkPartitionCount) {
        this.rows = rows;
        this.chunkPartitionCount = chunkPartitionCount;
    }

    long checksum(int chunkPartition) {
        return sums.computeIfAbsent(
                chunkPartition,
                to -> {
                    byte[] row = rows.findBytes(StoreKeys.referenceChecksum(to));
                    return row == null ? 0 : ByteBuffer.wrap(row).getLong();
                });
    }

    /** Adds the events of one command; call it with the command's other writes. */
    void add(List<StreamEvent> events) {
        // The receiver's rule must apply here too: one command may imply the same event twice.
        Map<Integer, ReferenceChecksum> added = new TreeMap<>();
        for (StreamEvent event : events) {
            if (event instanceof StreamEvent.ForStream ofStream) {
                int to =
                        RecordKeys.partition(
                                RecordKeys.ofStream(ofStream.stream()), chunkPartitionCount);
                added.put(to, added.getOrDefault(to, ReferenceChecksum.EMPTY).add(ofStream));
            }
        }
        added.forEach((to, checksum) -> {
            long sum = checksum(to) + checksum.sum();
            sums.put(to, sum);
            rows.putBytes(
                    StoreKeys.referenceChecksum(to),
                    ByteBuffer.allocate(Long.BYTES).putLong(sum).array());
        });
    }
}
