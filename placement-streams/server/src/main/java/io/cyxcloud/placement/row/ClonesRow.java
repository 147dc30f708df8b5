package io.cyxcloud.placement.row;

import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Clone;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots and forks of a bucket in one partition.
 *
 * @param clones the clones, oldest first
 * @param lastSequence the sequence of the latest cut; never reused
 */
public record ClonesRow(List<Clone> clones, long lastSequence) {
    public ClonesRow {
        clones = List.copyOf(clones);
    }

    public static final ClonesRow NONE = new ClonesRow(List.of(), 0);

    public @Nullable Clone find(BucketId id) {
        return clones.stream().filter(one -> one.id().equals(id)).findFirst().orElse(null);
    }
}
