package io.cyxcloud.placement.object;

import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Bytes;

/** Stores the streams whose leases a purge has ended early. Confined to the task's thread. */
final class RevokedLeases {
    /** By then the lease has expired, even if the writer's clock was days ahead. */
    private static final long KEPT_MS = 2 * StreamManifest.LEASE_MS_MAX;

    private static final int VISITED_PER_COMMAND_MAX = 5_000;
    private static final Bytes TABLE = StoreKeys.table(ObjectKeys.REVOKED);

    private final Rows rows;

    /** Spares the commits a lookup. The store cannot: each stream is a prefix of its own. */
    private boolean isEmpty;

    RevokedLeases(Rows rows) {
        this.rows = rows;
        this.isEmpty = rows.isEmpty(TABLE);
    }

    boolean contains(StreamId stream) {
        return !isEmpty && rows.exists(ObjectKeys.revokedLease(stream));
    }

    /** Adds streams at a history time, and drops some whose leases have expired anyway. */
    void add(List<StreamId> streams, long timeMs) {
        for (Map.Entry<Bytes, byte[]> row :
                rows.list(TABLE, StoreKeys.after(TABLE), VISITED_PER_COMMAND_MAX, Map::entry)) {
            if (ByteBuffer.wrap(row.getValue()).getLong() < timeMs - KEPT_MS) {
                rows.drop(row.getKey());
            }
        }
        byte[] time = ByteBuffer.allocate(Long.BYTES).putLong(timeMs).array();
        streams.forEach(stream -> rows.putBytes(ObjectKeys.revokedLease(stream), time));
        isEmpty = rows.isEmpty(TABLE);
    }
}
