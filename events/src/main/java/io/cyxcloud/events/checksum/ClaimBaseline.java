package io.cyxcloud.events.checksum;

import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.value.Retention;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;

/**
 * Describes what a key had in common with the source of its migration when a client first changed
 * it. The text is a digest of the current object, a space, and the end of its retention in Unix
 * seconds. Retention is apart because it also ends without a change.
 */
public final class ClaimBaseline {
    /** The baseline of a key without a current object. */
    public static final String ABSENT = "";

    private ClaimBaseline() {}

    /** Returns an object's baseline. Times count in seconds, because some stores have no more. */
    public static String of(
            String etag, long sizeBytes, long modifiedMs, ObjectAttributes attributes) {
        StringBuilder text = new StringBuilder();
        text.append(List.of(etag, sizeBytes, modifiedMs / 1_000, attributes.legalHold()));
        new TreeMap<>(attributes.tags())
                .forEach(
                        (name, value) -> text.append('\0').append(name).append('\0').append(value));
        byte[] digest =
                MessageDigests.sha256().digest(text.toString().getBytes(StandardCharsets.UTF_8));
        Retention retention = attributes.retention();
        return HexFormat.of().formatHex(digest, 0, 16)
                + " "
                + (retention == null ? 0 : retention.untilMs() / 1_000);
    }

    /** Returns whether a later state is the same object, and is retained no longer. */
    public static boolean covers(String baseline, String later) {
        if (baseline.equals(ABSENT) || later.equals(ABSENT)) {
            return baseline.equals(later);
        }
        String[] before = baseline.split(" ", 2);
        String[] after = later.split(" ", 2);
        return before[0].equals(after[0]) && Long.parseLong(after[1]) <= Long.parseLong(before[1]);
    }
}
