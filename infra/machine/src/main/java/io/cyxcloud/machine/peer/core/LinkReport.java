package io.cyxcloud.machine.peer.core;

import io.cyxcloud.machine.core.SyncTimes;
import java.util.Map;
import java.util.Set;

/**
 * What one machine observes about its links. All sets hold machine numbers.
 *
 * @param syncs the times of the disk with its log replica
 * @param silent the machines with which calls fail in either direction, now or repeatedly
 * @param blockedPorts for each machine that responds to probes, a port that cannot be reached
 * @param lossy the machines from which some packets are lost
 * @param isLossSevere whether one of those loses too many for TCP to be useful
 * @param isExcluded whether the machine has stepped aside
 */
public record LinkReport(
        int machine,
        Vote vote,
        WriteShare share,
        SyncTimes syncs,
        Set<Integer> silent,
        Map<Integer, Integer> blockedPorts,
        Set<Integer> lossy,
        boolean isLossSevere,
        boolean isExcluded) {
    /**
     * A machine's part in a log whose quorum is any two machines that vote. A replica that starts
     * because its machine has returned to help counts as a follower.
     */
    public enum Vote {
        LEADER,
        FOLLOWER,
        NONE
    }

    /** How many shards of a new chunk a machine can store, and how many a write needs. */
    public record WriteShare(int shardCount, int quorum) {
        public static final WriteShare UNKNOWN = new WriteShare(0, 0);
    }

    public LinkReport {
        blockedPorts = Map.copyOf(blockedPorts);
        silent = Set.copyOf(silent);
        lossy = Set.copyOf(lossy);
    }
}
