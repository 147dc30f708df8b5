package io.cyxcloud.machine.peer.core;

import java.util.OptionalInt;

/** One end's observations of a link, in ticks of {@link Connectivity}. Not thread-safe. */
final class LinkHistory {
    private static final int SILENT_TICKS = 5;

    /** The first TLS handshakes of a process on a busy host take seconds. */
    private static final int FIRST_CONTACT_TICKS = 20;

    private static final int FAILURES_UNTIL_BLOCKED = 3;
    private static final int LOSSY_FAILURES_UNTIL_BLOCKED = 12;
    private static final int OUTAGE_TICKS = 4;
    private static final int OUTAGES_UNTIL_FLAPPING = 3;
    private static final int OUTAGE_MEMORY_TICKS = 30;

    /** With this decay per tick, the score settles near 7 at 5% loss and near 24 at 20%. */
    private static final double LOSS_DECAY = 0.9;

    private static final double LOSS_NOTICEABLE = 4;
    private static final double LOSS_SEVERE = 14;

    /** Limits the weight of a moment of congestion. */
    private static final int LOSSES_PER_BURST_MAX = 4;

    private long ticksSinceRequest = -FIRST_CONTACT_TICKS;
    private long ticksSinceResponse = -FIRST_CONTACT_TICKS;
    private long ticksSinceOutage;
    private int outageCount;
    private OptionalInt failedPort = OptionalInt.empty();
    private long portFailureCount;
    private long burst;
    private int arrivedBits;
    private double lossScore;
    private boolean isLossSevere;

    void onRequest() {
        ticksSinceRequest = 0;
    }

    void onResponse() {
        ticksSinceResponse = 0;
    }

    void onPortsTested(OptionalInt failed) {
        portFailureCount = failed.equals(failedPort) ? portFailureCount + 1 : 1;
        failedPort = failed;
    }

    /**
     * Counts the gaps within each burst. A missing tail does not count, because a full receive
     * buffer or a firewall that blocks UDP would cause that.
     */
    void onDatagram(long sequence) {
        if (sequence / Connectivity.BURST_SIZE != burst) {
            int span = Integer.SIZE - Integer.numberOfLeadingZeros(arrivedBits);
            lossScore += Math.min(span - Integer.bitCount(arrivedBits), LOSSES_PER_BURST_MAX);
            burst = sequence / Connectivity.BURST_SIZE;
            arrivedBits = 0;
        }
        arrivedBits |= 1 << Math.floorMod(sequence, Connectivity.BURST_SIZE);
    }

    void tick() {
        ticksSinceRequest++;
        ticksSinceResponse++;
        if (ticksSinceResponse < 0 || ticksSinceResponse >= OUTAGE_TICKS) {
            // All ports time out on a machine that is off, or paused until its backlogs are full.
            portFailureCount = 0;
        }
        if (silentTicks() >= OUTAGE_TICKS) {
            outageCount += ticksSinceOutage > 0 ? 1 : 0;
            ticksSinceOutage = 0;
        } else if (++ticksSinceOutage >= OUTAGE_MEMORY_TICKS) {
            outageCount = 0;
        }
        lossScore *= LOSS_DECAY;
        isLossSevere = lossScore >= LOSS_SEVERE || (isLossSevere && isLossy());
    }

    boolean isSilent() {
        return silentTicks() >= SILENT_TICKS || isFlapping();
    }

    OptionalInt blockedPort() {
        int failuresMin = isLossy() ? LOSSY_FAILURES_UNTIL_BLOCKED : FAILURES_UNTIL_BLOCKED;
        return portFailureCount >= failuresMin ? failedPort : OptionalInt.empty();
    }

    boolean isFlapping() {
        return outageCount >= OUTAGES_UNTIL_FLAPPING;
    }

    boolean isLossy() {
        return lossScore >= LOSS_NOTICEABLE;
    }

    boolean isLossSevere() {
        return isLossSevere;
    }

    private long silentTicks() {
        return Math.max(ticksSinceRequest, ticksSinceResponse);
    }
}
