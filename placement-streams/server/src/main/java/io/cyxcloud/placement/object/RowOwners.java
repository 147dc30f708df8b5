package io.cyxcloud.placement.object;

import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.ObjectName;
import io.cyxcloud.placement.client.routing.Partitions;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/** Tells from a row's key where the row goes when the partition count grows. */
final class RowOwners {
    /** The row describes a bucket, the time or the settings, so every child gets a copy. */
    static final int ALL = -1;

    /** The row stays. It describes this partition's log, or is a sum. */
    static final int LOCAL = -2;

    private static final String COPIED = "BCDFGHJKLMNTY_rsty";
    private static final String STAYING = "\0#EIPRSfz";
    private static final String MOVING = "AOQUVWXZabcdeghijklmnopquvw";

    private RowOwners() {}

    /** Returns the row's partition under a count, or {@link #ALL} or {@link #LOCAL}. */
    static int of(Bytes row, int partitionCount) {
        ObjectName name = objectOf(row);
        if (name != null) {
            return Partitions.of(name.bucket(), name.key(), partitionCount);
        }
        return STAYING.indexOf(row.get()[0]) >= 0 ? LOCAL : ALL;
    }

    /** Returns the key that a row moves with, or null. */
    static @Nullable ObjectName objectOf(Bytes row) {
        ByteBuffer fields = ByteBuffer.wrap(row.get());
        char table = (char) fields.get();
        if (table == 'x') {
            return objectOf(ObjectKeys.expiryEntryTarget(row));
        }
        if (COPIED.indexOf(table) >= 0 || STAYING.indexOf(table) >= 0) {
            return null;
        }
        if (MOVING.indexOf(table) < 0) {
            throw new IllegalStateException("table " + table + " has no rule for growth");
        }
        fields.position(table == 'i' || table == 'O' ? 1 + Long.BYTES : 1);
        var bucket = new BucketId(new UUID(fields.getLong(), fields.getLong()));
        ByteBuffer key =
                switch (table) {
                    case 'o' -> fields;
                    case 'q' -> fields.position(fields.position() + 2 * Long.BYTES);
                    default -> unescaped(fields);
                };
        return new ObjectName(bucket, StandardCharsets.UTF_8.decode(key).toString());
    }

    private static ByteBuffer unescaped(ByteBuffer fields) {
        ByteBuffer text = ByteBuffer.allocate(fields.remaining());
        for (byte next = fields.get(); next != 0 || fields.get() != 0; next = fields.get()) {
            text.put(next);
        }
        return text.flip();
    }
}
