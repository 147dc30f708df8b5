package io.cyxcloud.s3.protocol.core;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A bucket name in a request, which may address a snapshot as {@code BUCKET--at--SNAPSHOT}.
 *
 * @param snapshot null for the bucket itself
 */
public record SnapshotAlias(String bucket, @Nullable String snapshot) {
    static final String SEPARATOR = "--at--";
    private static final int NAME_CHARS_MAX = 40;
    private static final Pattern NAME = Pattern.compile("[a-z0-9]+(-[a-z0-9]+)*");

    public static SnapshotAlias parse(String name) {
        int at = name.lastIndexOf(SEPARATOR);
        return at < 0
                ? new SnapshotAlias(name, null)
                : new SnapshotAlias(name.substring(0, at), name.substring(at + SEPARATOR.length()));
    }

    /** Throws IllegalArgumentException unless a snapshot can have this name. */
    public static void checkName(String snapshot) {
        if (snapshot.length() > NAME_CHARS_MAX || !NAME.matcher(snapshot).matches()) {
            throw new IllegalArgumentException(
                    "a snapshot's name has up to 40 lower-case letters and digits, with single hyphens between them");
        }
    }

    @Override
    public String toString() {
        return snapshot == null ? bucket : bucket + SEPARATOR + snapshot;
    }
}
