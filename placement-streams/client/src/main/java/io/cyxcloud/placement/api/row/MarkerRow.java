package io.cyxcloud.placement.api.row;

import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.ReplicationState;
import io.cyxcloud.events.value.VersionId;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of a delete marker.
 *
 * @param lastCommand id of the command that created the marker, used to recognize retries
 * @param replication null unless its bucket is replicated, or it is a replica
 */
public record MarkerRow(
        VersionId id,
        long sequence,
        boolean nullVersion,
        long modifiedMs,
        CommandId lastCommand,
        @Nullable ReplicationState replication)
        implements VersionRow {
    @Override
    public MarkerRow withReplication(ReplicationState value) {
        return new MarkerRow(id, sequence, nullVersion, modifiedMs, lastCommand, value);
    }
}
