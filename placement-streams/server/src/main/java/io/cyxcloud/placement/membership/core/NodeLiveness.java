package io.cyxcloud.placement.membership.core;

import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;

/** Heartbeat-derived node state that is not part of the cluster map. */
interface NodeLiveness {
    /** Returns whether the node sent a heartbeat recently. */
    boolean isLive(NodeId node);

    /** Returns whether the node has been silent for at least the suspicion timeout. */
    boolean isSilent(NodeId node);

    /** Returns the bytes stored on the node, or its full capacity if it has not reported yet. */
    long usedBytes(NodeInfo node);
}
