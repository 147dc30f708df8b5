package io.cyxcloud.admin.status.core;

import java.util.Locale;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/**
 * Background work that waits, and how fast that changes.
 *
 * @param amount in the kind's unit; empty if it could not be read
 * @param perSecond the net change, which includes new work; empty until it was observed for a while
 */
public record Backlog(Kind kind, OptionalLong amount, OptionalDouble perSecond) {
    /** The kinds of work, with the units of their amounts. */
    public enum Kind {
        REPAIR("chunks"),
        REBALANCE("bytes"),
        DRAIN("bytes"),
        REENCODING("bytes"),
        LIFECYCLE("keys"),
        PACKING("objects"),
        GARBAGE("streams"),
        REPLICATION("versions"),
        CHECKPOINT("bytes");

        private final String unit;

        Kind(String unit) {
            this.unit = unit;
        }

        public String unit() {
            return unit;
        }

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns whether it is known that nothing waits. */
    public boolean isEmpty() {
        return amount.equals(OptionalLong.of(0));
    }

    /** Returns the estimated time until the end; empty unless the backlog shrinks. */
    public OptionalLong secondsLeft() {
        return perSecond.orElse(0) < 0
                ? OptionalLong.of((long) Math.ceil(amount.orElseThrow() / -perSecond.orElseThrow()))
                : OptionalLong.empty();
    }

    /** Returns the estimated end for people, or why there is none. */
    public String outlook() {
        if (secondsLeft().isEmpty()) {
            return perSecond.isEmpty()
                    ? "time unknown"
                    : perSecond.orElseThrow() > 0 ? "growing" : "not shrinking";
        }
        long seconds = secondsLeft().orElseThrow();
        return seconds < 60
                ? seconds + " s to go"
                : seconds < 3_600
                        ? Math.ceilDiv(seconds, 60L) + " min to go"
                        : String.format(Locale.ROOT, "%.1f h to go", seconds / 3_600.0);
    }
}
