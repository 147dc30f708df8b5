package io.cyxcloud.backup.format.core;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies one continuous log. A reconciliation or a recovery replaces topics, and starts a log
 * with a higher generation.
 *
 * @param generation the generation in {@code cyx.log-integrity}, from 0
 * @param cluster the Kafka topic id of {@code cyx.log-integrity}, which differs between two
 *     clusters even if they share their brokers
 */
public record LogId(long generation, String cluster) {
    private static final Pattern TEXT = Pattern.compile("(\\d{6,18})-([^/]+)");

    /** Parses the result of {@link #toString}; empty for any other text. */
    public static Optional<LogId> parse(String text) {
        Matcher match = TEXT.matcher(text);
        return match.matches()
                ? Optional.of(new LogId(Long.parseLong(match.group(1)), match.group(2)))
                : Optional.empty();
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%06d-%s", generation, cluster);
    }
}
