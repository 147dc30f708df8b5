package io.cyxcloud.placement.api.row;

import io.cyxcloud.events.value.DiskId;

/**
 * A requested move of a shard between two disks.
 *
 * @param from source disk
 * @param to target disk
 */
public record ShardMove(int index, DiskId from, DiskId to) {
    public ShardMove {
        if (index < 0 || from.equals(to)) {
            throw new IllegalArgumentException(
                    "invalid move of shard %d from %s to %s".formatted(index, from, to));
        }
    }
}
