package io.cyxcloud.events.codec;

import io.cyxcloud.events.value.RulesRange;
import java.util.Objects;
import java.util.Optional;

/**
 * What a process says about its software, in a header of its heartbeats and role reports. The text
 * has the ends of both ranges and the release, with spaces between them, and must never change.
 *
 * @param inUse the versions that the process knows the cluster to need
 */
public record Announcement(RulesRange supported, RulesRange inUse, String release) {
    public static final String HEADER = "cyx-sw";

    /** The version of this software, or "unknown" if it does not run from its jars. */
    public static final String RELEASE =
            Objects.requireNonNullElse(
                    Announcement.class.getPackage().getImplementationVersion(), "unknown");

    public static Announcement ofThisProcess() {
        return new Announcement(RulesRange.SUPPORTED, RulesInEffect.cluster(), RELEASE);
    }

    /** Returns empty for a malformed text. */
    public static Optional<Announcement> parse(String text) {
        String[] words = text.split(" ", 5);
        try {
            return words.length < 5
                    ? Optional.empty()
                    : Optional.of(
                            new Announcement(
                                    range(words[0], words[1]),
                                    range(words[2], words[3]),
                                    words[4]));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static RulesRange range(String oldest, String newest) {
        return new RulesRange(Integer.parseInt(oldest), Integer.parseInt(newest));
    }

    public String text() {
        return "%s %s %s %s %s"
                .formatted(
                        supported.oldest(),
                        supported.newest(),
                        inUse.oldest(),
                        inUse.newest(),
                        release);
    }
}
