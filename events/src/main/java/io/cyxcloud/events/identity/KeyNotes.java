package io.cyxcloud.events.identity;

/**
 * Texts about an access key that have no part in authorization. Each may be empty.
 *
 * @param source the MinIO policy that the key's policy was translated from
 */
public record KeyNotes(String name, String description, String source) {
    public static final KeyNotes NONE = new KeyNotes("", "", "");

    public KeyNotes withSource(String other) {
        return new KeyNotes(name, description, other);
    }
}
