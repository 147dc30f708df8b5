package io.cyxcloud.events.chunk;

import io.cyxcloud.events.value.NodeId;

/**
 * The state of one shard on one node.
 *
 * @param assigned whether a placement assigns the shard to this node
 * @param state state according to the latest shard event
 * @param retired whether this copy is superseded by one on another node and awaits deletion;
 *     implies state {@code GONE} and is cleared by the node's next event
 */
public record ShardHolder(
        int index, NodeId node, boolean assigned, ShardState state, boolean retired) {
    public ShardHolder {
        if (retired && state != ShardState.GONE) {
            throw new IllegalArgumentException("a retired copy must be GONE, but is " + state);
        }
    }

    /** Creates a holder whose copy is not retired. */
    public ShardHolder(int index, NodeId node, boolean assigned, ShardState state) {
        this(index, node, assigned, state, false);
    }

    /**
     * Returns a copy with a state reported by the node or a reader. This clears a pending
     * retirement.
     */
    public ShardHolder withState(ShardState value) {
        return new ShardHolder(index, node, assigned, value, false);
    }

    public ShardHolder withAssigned(boolean value) {
        return new ShardHolder(index, node, value, state, retired);
    }

    /** Returns this holder with its copy retired. */
    public ShardHolder asRetired() {
        return new ShardHolder(index, node, assigned, ShardState.GONE, true);
    }
}
