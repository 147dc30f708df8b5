package io.cyxcloud.events.topic;

import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The text that precedes every name that this process uses on the brokers: topics, changelogs,
 * consumer groups, application ids and transactional ids. It lets several clusters share one Kafka.
 *
 * <p>A <i>base name</i> has no prefix and starts with {@code cyx.} or {@code cyx-}. Everything that
 * is stored (records, rows, checksums, backups) holds base names, so that a log can move to another
 * prefix.
 *
 * <p>The first conversion fixes the prefix, as empty if none was installed. A name that was
 * computed too early therefore makes {@link #install} fail, and never addresses another cluster.
 * Thread-safe.
 */
public final class TopicPrefix {
    /** Leaves room for the longest name within Kafka's limit of 249 characters. */
    private static final int LENGTH_MAX = 100;

    private static final Pattern SYNTAX = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]*[._-]");

    private static final AtomicReference<@Nullable String> INSTALLED = new AtomicReference<>();

    private TopicPrefix() {}

    /**
     * Checks a prefix. The rules ensure that no name of one cluster matches a prefixed ACL of
     * another.
     *
     * @throws IllegalArgumentException with the rule that the prefix breaks
     */
    public static void validate(String prefix) {
        if (prefix.isEmpty()) {
            return;
        }
        if (prefix.length() > LENGTH_MAX || !SYNTAX.matcher(prefix).matches()) {
            throw new IllegalArgumentException(
                    "must start with a letter or digit, end with '.', '_' or '-', and have at most "
                            + LENGTH_MAX
                            + " of these characters, for example 'prod.'");
        }
        // Kafka treats '.' and '_' in topic names as the same character.
        if (prefix.contains("cyx.") || prefix.contains("cyx_") || prefix.contains("cyx-")) {
            throw new IllegalArgumentException(
                    "must not contain 'cyx.', 'cyx_' or 'cyx-', with which the names after it"
                            + " start");
        }
    }

    /**
     * Sets the prefix of this process. Repeating the call with the same prefix has no effect.
     *
     * @throws IllegalArgumentException if the prefix is {@linkplain #validate invalid}
     * @throws IllegalStateException if the process already uses another prefix
     */
    public static void install(String prefix) {
        validate(prefix);
        String earlier = INSTALLED.compareAndExchange(null, prefix);
        if (earlier != null && !earlier.equals(prefix)) {
            throw new IllegalStateException(
                    "cannot use the topic prefix '%s': this process already uses '%s'"
                            .formatted(prefix, earlier));
        }
    }

    /** Returns the prefix of this process, which may be empty. */
    public static String current() {
        String prefix = INSTALLED.get();
        if (prefix == null) {
            prefix = INSTALLED.compareAndExchange(null, "");
        }
        return prefix == null ? "" : prefix;
    }

    /** Returns the name on the brokers for a base name. */
    public static String add(String baseName) {
        String prefix = current();
        return prefix.isEmpty() ? baseName : prefix + baseName;
    }

    /** Returns the base name for a name on the brokers. Any other name is returned unchanged. */
    public static String strip(String name) {
        return owns(name) ? name.substring(current().length()) : name;
    }

    /** Returns whether a topic, group or transactional id on the brokers is this cluster's. */
    public static boolean owns(String name) {
        String prefix = current();
        return name.startsWith(prefix)
                && (name.startsWith("cyx.", prefix.length())
                        || name.startsWith("cyx-", prefix.length()));
    }
}
