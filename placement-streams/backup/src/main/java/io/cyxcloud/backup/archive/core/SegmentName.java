package io.cyxcloud.backup.archive.core;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of an archive file in its partition's directory. The names are the archive's only index.
 *
 * @param generation the generation of the log from which the records were read
 * @param to the offset after the file's range; equal to {@code from} if the file only records where
 *     an expired archive ended
 * @param latestMs the greatest record timestamp, Unix ms; 0 if the file has no records
 * @param digest the first 16 hex digits of the content's BLAKE3
 */
public record SegmentName(long generation, long from, long to, long latestMs, String digest) {
    private static final Pattern TEXT =
            Pattern.compile("(\\d{6,18})-(\\d{18})-(\\d{18})-(\\d{1,18})-([0-9a-f]{16})\\.avro");

    /** The greatest timestamp that a name can hold. */
    private static final long LATEST_MS_MAX = 999_999_999_999_999_999L;

    public SegmentName {
        latestMs = Math.clamp(latestMs, 0, LATEST_MS_MAX);
    }

    /** Parses the result of {@link #toString}; empty for any other text. */
    public static Optional<SegmentName> parse(String text) {
        Matcher match = TEXT.matcher(text);
        return match.matches()
                ? Optional.of(
                        new SegmentName(
                                Long.parseLong(match.group(1)),
                                Long.parseLong(match.group(2)),
                                Long.parseLong(match.group(3)),
                                Long.parseLong(match.group(4)),
                                match.group(5)))
                : Optional.empty();
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT, "%06d-%018d-%018d-%d-%s.avro", generation, from, to, latestMs, digest);
    }
}
