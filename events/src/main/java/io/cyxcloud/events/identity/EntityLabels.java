package io.cyxcloud.events.identity;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The path, tags and status of a user, group, role or managed policy.
 *
 * @param path the part of the ARN before the name; starts and ends with a slash
 * @param disabled whether a user's keys are rejected, or a group's policies only deny
 */
public record EntityLabels(String path, Map<String, String> tags, boolean disabled) {
    public static final EntityLabels NONE = new EntityLabels("/", Map.of(), false);
    public static final int TAGS_MAX = 50;

    private static final Pattern PATH = Pattern.compile("/|/[!-~]{1,510}/");
    private static final String CHARACTER = "[\\w .:/=+@\\P{ASCII}-]";
    private static final Pattern KEY = Pattern.compile("(?!(?i)aws:)" + CHARACTER + "{1,128}");
    private static final Pattern VALUE = Pattern.compile(CHARACTER + "{0,256}");

    public EntityLabels {
        tags = Map.copyOf(tags);
    }

    /** Returns the value of a tag whose key matches in any case, as IAM compares them, or null. */
    public @Nullable String tag(String key) {
        return tags.entrySet().stream()
                .filter(tag -> tag.getKey().equalsIgnoreCase(key))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(null);
    }

    /** Returns a copy with the command's changes. A key replaces or removes one in any case. */
    public EntityLabels with(IdentityCommand.ChangeLabels change) {
        Map<String, String> changed = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        changed.putAll(tags);
        change.remove().forEach(changed::remove);
        change.set().keySet().forEach(changed::remove);
        Map<String, String> all = new HashMap<>(changed);
        all.putAll(change.set());
        return new EntityLabels(
                Objects.requireNonNullElse(change.path(), path),
                all,
                Objects.requireNonNullElse(change.disabled(), disabled));
    }

    /**
     * Returns the IAM rule that the path or a tag breaks, if any. Does not count the tags. Accepts
     * all characters beyond ASCII, because their classes depend on the JDK's Unicode version.
     */
    public Optional<String> problem() {
        if (!PATH.matcher(path).matches()) {
            return Optional.of(
                    "a path must have up to 512 printable ASCII characters, and start and end with /");
        }
        if (!tags.keySet().stream().allMatch(KEY.asMatchPredicate())
                || !tags.values().stream().allMatch(VALUE.asMatchPredicate())) {
            return Optional.of(
                    "a tag must have a key of 1 to 128 and a value of up to 256 letters, digits, spaces or any of _.:/=+-@, and the prefix aws: is reserved");
        }
        Set<String> keys = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        keys.addAll(tags.keySet());
        return keys.size() == tags.size()
                ? Optional.empty()
                : Optional.of("tag keys must differ in more than their case");
    }
}
