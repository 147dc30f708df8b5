package io.cyxcloud.events.value;

/** Identifies a disk: 1 to 63 characters of {@code a-z 0-9 -}, as in a DNS label. */
public record DiskId(String value) implements Comparable<DiskId> {
    private static final int LENGTH_MAX = 63;

    /** The placeholder id in commands and events that apply to the whole cluster. */
    public static final DiskId ALL_DISKS = new DiskId("every-disk");

    public DiskId {
        if (!isAllowed(value)) {
            throw new IllegalArgumentException(
                    "disk id '" + value + "': expected 1 to 63 of a-z, 0-9 and inner '-'");
        }
    }

    /** Validates without a regular expression, because decoding events creates many disk ids. */
    private static boolean isAllowed(String value) {
        int length = value.length();
        if (length == 0 || length > LENGTH_MAX) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            char c = value.charAt(i);
            boolean isInner = i > 0 && i < length - 1;
            if (!(c >= 'a' && c <= 'z') && !(c >= '0' && c <= '9') && !(c == '-' && isInner)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public int compareTo(DiskId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
