package io.cyxcloud.placement.object;

import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.chunk.StreamEvent.StreamReleased;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.OwnerId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.placement.object.core.KeyHistory.DiscardedPart;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.utils.Bytes;

/**
 * Remembers the streams of replaced, omitted and aborted parts for the history window, in which
 * their shards still exist. Their labels hold the upload's metadata and tags, so an erasure of the
 * key must find them.
 */
final class DiscardedParts {
    private static final int STREAM_ID_BYTES = 16;

    private DiscardedParts() {}

    /** Records the parts among the streams that a command released. */
    static void store(
            HistoryTables history,
            ForKey command,
            UploadId upload,
            List<StreamEvent> events,
            CommandTimestamp at) {
        ByteBuffer streams = ByteBuffer.allocate(events.size() * STREAM_ID_BYTES);
        for (StreamEvent event : events) {
            if (event instanceof StreamReleased released
                    && released.owner().equals(OwnerId.of(upload))) {
                streams.put(RecordKeys.ofStream(released.stream()));
            }
        }
        if (streams.position() > 0) {
            history.retain(
                    ObjectKeys.discardedParts(command.bucket(), command.key(), upload, at.offset()),
                    Arrays.copyOf(streams.array(), streams.position()),
                    at);
        }
    }

    /**
     * Returns the discarded parts of a key's ended uploads; a delayed retry can still commit one to
     * an open upload again. Stops at the first row that reaches the limit.
     */
    static List<DiscardedPart> load(Rows rows, BucketId bucket, String key, int countMax) {
        Bytes prefix = ObjectKeys.discardedPartsOfKey(bucket, key);
        List<DiscardedPart> found = new ArrayList<>();
        rows.scan(
                prefix,
                StoreKeys.after(prefix),
                (at, row) -> {
                    UploadId upload = ObjectKeys.discardedPartsUpload(at);
                    if (rows.findBytes(ObjectKeys.upload(bucket, key, upload)) != null) {
                        return true;
                    }
                    for (ByteBuffer ids = ByteBuffer.wrap(row); ids.hasRemaining(); ) {
                        found.add(
                                new DiscardedPart(
                                        upload,
                                        new StreamId(new UUID(ids.getLong(), ids.getLong()))));
                    }
                    return found.size() < countMax;
                });
        return found;
    }
}
