package io.cyxcloud.backup.archive.core;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a file which states that all partitions of a baseline were written.
 *
 * @param timeMs identifies the baseline; Unix ms
 * @param generation that of the latest log which is known to agree with it
 * @param isActive whether readers start from it, unless a later one is active too
 */
public record BaselineMarker(long timeMs, long generation, boolean isActive) {
    private static final Pattern TEXT = Pattern.compile("(\\d{18})-(\\d{1,18})\\.(active|written)");

    /** Parses the result of {@link #toString}; empty for any other text. */
    public static Optional<BaselineMarker> parse(String text) {
        return Optional.of(TEXT.matcher(text))
                .filter(Matcher::matches)
                .map(match ->
                        new BaselineMarker(
                                Long.parseLong(match.group(1)),
                                Long.parseLong(match.group(2)),
                                match.group(3).equals("active")));
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT, "%018d-%d.%s", timeMs, generation, isActive ? "active" : "written");
    }
}
