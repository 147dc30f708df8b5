package io.cyxcloud.placement.api.query;

import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.StreamId;
import java.util.List;

/**
 * A stream that may hold bytes which can no longer be read.
 *
 * @param untilMs log time at which the lease or the retention ends, Unix ms; 0 if unknown
 * @param disks the disks that have not confirmed the deletion; empty for the other kinds
 */
public record Remnant(StreamId stream, RemnantKind kind, long untilMs, List<DiskId> disks) {
    public Remnant {
        disks = List.copyOf(disks);
    }
}
