package io.cyxcloud.placement.membership.core;

import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;

/** Heartbeat-derived disk state that is not part of the cluster map. */
interface DiskLiveness {
    /** Returns whether the disk sent a heartbeat recently. */
    boolean isLive(DiskId disk);

    /** Returns whether the disk has been silent for at least the suspicion timeout. */
    boolean isSilent(DiskId disk);

    /** Returns the bytes stored on the disk, or its full capacity if it has not reported yet. */
    long usedBytes(DiskInfo disk);
}
