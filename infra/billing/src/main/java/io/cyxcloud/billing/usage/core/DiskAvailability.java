package io.cyxcloud.billing.usage.core;

import io.cyxcloud.events.disk.DiskEvent;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.placement.membership.core.DiskFold;
import java.util.HashMap;
import java.util.Map;

/** Tracks the periods during which each disk's shards counted. Not thread-safe. */
public final class DiskAvailability {
    private final Map<DiskId, Presence> byDisk = new HashMap<>();
    private ClusterMap map = ClusterMap.EMPTY;

    /** Applies the next event in log order. */
    public void apply(DiskEvent event, long atMs) {
        map = DiskFold.apply(map, event);
        map.disk(event.disk())
                .ifPresent(disk -> presence(disk.id()).set(atMs, disk.health().shardsAvailable()));
    }

    Presence presence(DiskId disk) {
        return byDisk.computeIfAbsent(disk, _ -> new Presence());
    }
}
