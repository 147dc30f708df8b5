package io.cyxcloud.machine.core;

import io.cyxcloud.events.value.DiskId;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Names a disk in the cluster, as in {@code m1-d2}. Both numbers start at 1. */
public record DiskName(int machine, int disk) {
    private static final Pattern FORM = Pattern.compile("m([1-9]\\d{0,5})-d([1-9]\\d{0,5})");

    public DiskName {
        if (machine < 1 || disk < 1) {
            throw new IllegalArgumentException("machine and disk numbers start at 1");
        }
    }

    /** Returns the name, or empty if the text has another form. */
    public static Optional<DiskName> parse(String text) {
        Matcher parts = FORM.matcher(text);
        return parts.matches()
                ? Optional.of(
                        new DiskName(
                                Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2))))
                : Optional.empty();
    }

    /** Returns whether a name has the form of a server's machine or disk. */
    public static boolean isOfServer(String name) {
        return parse(name).or(() -> parse(name + "-d1")).isPresent();
    }

    /** Returns the disk's id in the cluster map. */
    public DiskId id() {
        return new DiskId(toString());
    }

    @Override
    public String toString() {
        return "m" + machine + "-d" + disk;
    }
}
