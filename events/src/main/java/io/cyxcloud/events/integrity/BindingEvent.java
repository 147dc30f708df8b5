package io.cyxcloud.events.integrity;

import io.cyxcloud.events.value.DiskId;
import java.util.List;

/**
 * Events of {@code cyx.log-bindings}, which say where this log comes from. A log without one may be
 * the empty replacement of a lost log. A log id is the Kafka topic id of {@code cyx.log-integrity}.
 * Immutable.
 */
public sealed interface BindingEvent {
    /** An operator has declared that this log begins a new cluster. */
    record LogCreated(long atMs) implements BindingEvent {}

    /**
     * An operator has restored this log from the backup of another.
     *
     * @param log this log's generation and id
     * @param disks those that the recovery read completely
     * @param fileHashes of the names of the backup files that it found, even with too few shards
     */
    record LogRestored(String sourceLogId, String log, List<DiskId> disks, List<Integer> fileHashes)
            implements BindingEvent {
        public LogRestored {
            disks = List.copyOf(disks);
            fileHashes = List.copyOf(fileHashes);
        }
    }
}
