package io.cyxcloud.admin.status.core;

import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.value.DiskInfo;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * A disk's cluster map entry and its latest heartbeat.
 *
 * @param heartbeat null if none has arrived since the fold started
 * @param lastHeartbeatMs the heartbeat's log timestamp in Unix ms, or 0 if there is none
 * @param hasUncountedDamage whether it has found damage that the chunk counts may not include
 */
public record DiskStatus(
        DiskInfo info,
        @Nullable Heartbeat heartbeat,
        long lastHeartbeatMs,
        boolean hasUncountedDamage) {
    /** Returns the bytes used, or 0 without a heartbeat. */
    public long usedBytes() {
        return heartbeat == null ? 0 : heartbeat.usedBytes();
    }

    /** Returns the bytes that the node can still store; -1 if it or its disk does not respond. */
    public long freeBytes() {
        return heartbeat == null || !info.health().isResponsive() ? -1 : heartbeat.availableBytes();
    }

    /** Returns the used and free bytes, or the nominal capacity if they are unknown. */
    public long capacityBytes() {
        return heartbeat == null ? info.capacityBytes() : heartbeat.usableBytes();
    }

    /**
     * Returns how full the disk is, from 0 to 1, relative to its capacity or file system. Returns 0
     * without a heartbeat.
     */
    public double usedFraction() {
        if (heartbeat == null) {
            return 0;
        }
        long usableBytes = heartbeat.usableBytes();
        return heartbeat.isFull() ? 1 : usableBytes <= 0 ? 0 : (double) usedBytes() / usableBytes;
    }

    /** Returns whether the disk is in service, but has found damage of unknown extent. */
    public boolean isCheckingShards() {
        return info.health().isResponsive() && hasUncountedDamage;
    }

    /** Returns whether the disk is in service, but may have lost shards before its start. */
    public boolean isUnchecked() {
        return info.health().isResponsive()
                && (heartbeat == null || heartbeat.scrubPermille() == Heartbeat.UNCHECKED);
    }

    /** Returns the progress of the current scrub pass, 0 to 1,000; empty if it is unknown. */
    public OptionalInt scrubPermille() {
        return heartbeat == null || !info.health().isResponsive() || heartbeat.scrubPermille() < 0
                ? OptionalInt.empty()
                : OptionalInt.of(heartbeat.scrubPermille());
    }

    /** Returns the problem that the disk reports, or an empty string. */
    public String problem() {
        if (heartbeat == null) {
            return "";
        }
        return heartbeat.failedReason().isEmpty()
                ? heartbeat.degradedReason()
                : heartbeat.failedReason();
    }
}
