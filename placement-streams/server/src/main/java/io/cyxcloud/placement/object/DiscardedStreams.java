package io.cyxcloud.placement.object;

import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.chunk.StreamEvent.StreamReleased;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.object.ObjectCommand.PurgeObject;
import io.cyxcloud.events.object.ObjectCommand.RelocateData;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.OwnerId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.object.core.StreamHold;
import io.cyxcloud.placement.object.core.StreamReferences;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the released streams that no history row keeps track of: replaced, omitted and aborted
 * parts, deleted noncurrent versions, and the old streams of a relocation. Their shards exist for
 * the history window, and can be salvaged, so a purge of the key must find them.
 */
final class DiscardedStreams {
    private DiscardedStreams() {}

    /**
     * Records the streams that a command released, except those of a row that enters the history.
     *
     * @param current the current version before the command
     */
    static void store(
            HistoryTables history,
            ForKey command,
            @Nullable ObjectRow current,
            List<StreamEvent> events,
            CommandTimestamp at) {
        if (events.isEmpty() || command instanceof PurgeObject) {
            return;
        }
        boolean isInHistory =
                current != null
                        && !(command instanceof RelocateData)
                        && current.sinceMs() < at.timeMs();
        OwnerId known = current != null && isInHistory ? StreamReferences.ownerOf(current) : null;
        Map<OwnerId, ByteArrayOutputStream> byOwner = new LinkedHashMap<>();
        for (StreamEvent event : events) {
            if (event instanceof StreamReleased released && !released.owner().equals(known)) {
                byOwner.computeIfAbsent(released.owner(), _ -> new ByteArrayOutputStream())
                        .writeBytes(encode(released));
            }
        }
        byOwner.forEach((owner, streams) ->
                history.retain(
                        ObjectKeys.discardedStreams(
                                command.bucket(), command.key(), owner, at.offset()),
                        streams.toByteArray(),
                        at));
    }

    /**
     * Returns a key's discarded streams, except the parts of open uploads, which a delayed retry
     * can still commit again. Stops at the first row that reaches the limit.
     */
    static List<StreamHold> load(Rows rows, BucketId bucket, String key, int countMax) {
        Bytes prefix = ObjectKeys.discardedStreamsOfKey(bucket, key);
        List<StreamHold> found = new ArrayList<>();
        rows.scan(
                prefix,
                StoreKeys.after(prefix),
                (at, row) -> {
                    OwnerId owner = ObjectKeys.discardedStreamsOwner(at);
                    UploadId upload = new UploadId(owner.value());
                    if (rows.findBytes(ObjectKeys.upload(bucket, key, upload)) != null) {
                        return true;
                    }
                    for (ByteBuffer ids = ByteBuffer.wrap(row); ids.hasRemaining(); ) {
                        found.add(
                                new StreamHold(
                                        owner,
                                        new StreamId(new UUID(ids.getLong(), ids.getLong())),
                                        ids.getLong()));
                    }
                    return found.size() < countMax;
                });
        return found;
    }

    private static byte[] encode(StreamReleased released) {
        return ByteBuffer.allocate(3 * Long.BYTES)
                .put(RecordKeys.ofStream(released.stream()))
                .putLong(released.copyId())
                .array();
    }
}
