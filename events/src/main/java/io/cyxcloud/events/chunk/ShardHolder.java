package io.cyxcloud.events.chunk;

import io.cyxcloud.events.value.DiskId;

/**
 * The state of one shard on one disk.
 *
 * @param assigned whether a placement assigns the shard to this disk
 * @param state state according to the latest shard event
 * @param retired whether this copy is superseded by one on another disk and awaits deletion;
 *     implies state {@code GONE} and is cleared by the disk's next event
 */
public record ShardHolder(
        int index, DiskId disk, boolean assigned, ShardState state, boolean retired) {
    public ShardHolder {
        if (retired && state != ShardState.GONE) {
            throw new IllegalArgumentException("a retired copy must be GONE, but is " + state);
        }
    }

    /** Creates a holder whose copy is not retired. */
    public ShardHolder(int index, DiskId disk, boolean assigned, ShardState state) {
        this(index, disk, assigned, state, false);
    }

    /**
     * Returns a copy with a state reported by the disk or a reader. This clears a pending
     * retirement.
     */
    public ShardHolder withState(ShardState value) {
        return new ShardHolder(index, disk, assigned, value, false);
    }

    public ShardHolder withAssigned(boolean value) {
        return new ShardHolder(index, disk, value, state, retired);
    }

    /** Returns this holder with its copy retired. */
    public ShardHolder asRetired() {
        return new ShardHolder(index, disk, assigned, ShardState.GONE, true);
    }
}
