package io.cyxcloud.server.machine.peer.core;

import java.util.Set;

/**
 * What one machine observes about its links. All sets hold machine numbers.
 *
 * @param silent the machines with which calls fail in either direction, now or repeatedly
 * @param lossy the machines from which some packets are lost
 * @param isLossSevere whether one of those loses too many for TCP to be useful
 * @param isExcluded whether the machine has stepped aside
 */
public record LinkReport(
        int machine,
        Vote vote,
        Set<Integer> silent,
        Set<Integer> lossy,
        boolean isLossSevere,
        boolean isExcluded) {
    /** A machine's running part of a log quorum that survives the loss of any one machine. */
    public enum Vote {
        LEADER,
        FOLLOWER,
        NONE
    }

    public LinkReport {
        silent = Set.copyOf(silent);
        lossy = Set.copyOf(lossy);
    }
}
