package io.cyxcloud.events.value;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Consecutive rules versions: those that a release supports, or those that a log needs. A rules
 * version fixes the decisions of all folds, the schemas that are written, and Kafka's metadata.
 */
public record RulesRange(int oldest, int newest) {
    /** Applies to every record, store and cluster that names no version. */
    public static final int FIRST = 1;

    /** The versions that this software implements. CONTRIBUTING.md says when to change them. */
    public static final RulesRange SUPPORTED = new RulesRange(1, 1);

    /** Kafka's {@code metadata.version} level from each rules version on. 29 is 4.2-IV1. */
    private static final NavigableMap<Integer, Integer> KAFKA_LEVELS = new TreeMap<>(Map.of(1, 29));

    public RulesRange {
        if (oldest < FIRST || newest < oldest) {
            throw new IllegalArgumentException(
                    "invalid rules versions %d to %d".formatted(oldest, newest));
        }
    }

    public static RulesRange of(int version) {
        return new RulesRange(version, version);
    }

    public static short kafkaLevel(int version) {
        return Objects.requireNonNull(KAFKA_LEVELS.floorEntry(version)).getValue().shortValue();
    }

    /** Combines two states of a cluster. An upgrade raises first one end, and then the other. */
    public RulesRange max(RulesRange other) {
        return new RulesRange(Math.max(oldest, other.oldest), Math.max(newest, other.newest));
    }

    /** Says why software with this range cannot use a subject, such as "the log". */
    public Optional<String> refusal(String subject, RulesRange needed) {
        String text =
                "%s needs rules version %d, but this release of CyxCloud supports only %s. %s";
        if (needed.newest > newest) {
            return Optional.of(
                    text.formatted(
                            subject,
                            needed.newest,
                            this,
                            "Install a newer release: a finalized upgrade cannot be rolled back"));
        }
        if (needed.oldest < oldest) {
            return Optional.of(
                    text.formatted(
                            subject,
                            needed.oldest,
                            this,
                            "Use an earlier release first, and run its 'cyxcloud upgrade --finalize'"));
        }
        return Optional.empty();
    }

    @Override
    public String toString() {
        return oldest == newest ? String.valueOf(newest) : oldest + " to " + newest;
    }
}
