package io.cyxcloud.machine.peer.core;

import java.util.Comparator;

/**
 * Orders proposals. A machine never uses one twice.
 *
 * @param sequence one more than that of the committed state from which the proposal is derived
 */
public record Ballot(long sequence, long round, int machine) implements Comparable<Ballot> {
    /** The ballot of a new cluster's state. */
    public static final Ballot FIRST = new Ballot(0, 0, 0);

    private static final Comparator<Ballot> ORDER =
            Comparator.comparingLong(Ballot::sequence)
                    .thenComparingLong(Ballot::round)
                    .thenComparingInt(Ballot::machine);

    @Override
    public int compareTo(Ballot other) {
        return ORDER.compare(this, other);
    }

    public boolean exceeds(Ballot other) {
        return compareTo(other) > 0;
    }

    public Ballot max(Ballot other) {
        return other.exceeds(this) ? other : this;
    }
}
