package io.cyxcloud.events.identity;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The name of a policy that exists without being stored: {@code read-write} for all buckets, or
 * {@code read-write:BUCKET} for one. A stored policy with the same name takes precedence.
 *
 * @param bucket empty for all buckets
 */
public record BuiltInPolicy(Level level, String bucket) {
    private static final Pattern BUCKET = Pattern.compile("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]");

    public enum Level {
        AMAZON_READ_ONLY,
        AMAZON_FULL,
        READ_ONLY,
        READ_WRITE,
        ADMINISTRATOR,
        DIAGNOSTICS;

        public String text() {
            return switch (this) {
                case AMAZON_READ_ONLY -> "AmazonS3ReadOnlyAccess";
                case AMAZON_FULL -> "AmazonS3FullAccess";
                default -> name().toLowerCase(Locale.ROOT).replace('_', '-');
            };
        }
    }

    /** Returns the built-in policy with this name, if there is one. */
    public static Optional<BuiltInPolicy> parse(String name) {
        int colon = name.indexOf(':');
        String level = colon < 0 ? name : name.substring(0, colon);
        String bucket = colon < 0 ? "" : name.substring(colon + 1);
        return Arrays.stream(Level.values())
                .filter(known -> known.text().equals(level))
                .filter(_ -> colon < 0 || BUCKET.matcher(bucket).matches())
                .findFirst()
                .map(known -> new BuiltInPolicy(known, bucket));
    }

    /** Returns whether an entity has the name of a built-in policy. */
    public static boolean isNamedBy(Entity entity) {
        return entity.kind() == EntityKind.POLICY && parse(entity.name()).isPresent();
    }

    public String name() {
        return bucket.isEmpty() ? level.text() : level.text() + ":" + bucket;
    }
}
