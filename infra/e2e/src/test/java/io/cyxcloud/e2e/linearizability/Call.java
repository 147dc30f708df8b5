package io.cyxcloud.e2e.linearizability;

/**
 * A client's call on one key. Each write uses a new number as its value, and {@link
 * Register#ABSENT} means no value.
 */
public sealed interface Call {
    /** An unconditional write. */
    record Put(int value) implements Call {}

    /** A write with {@code If-None-Match: *}. */
    record Create(int value) implements Call {}

    /** A write with {@code If-Match}. */
    record Replace(int expected, int value) implements Call {
        public Replace {
            if (expected == Register.ABSENT) {
                throw new IllegalArgumentException("If-Match requires an existing value");
            }
        }
    }

    record Delete() implements Call {}

    /** A GET, or the key's entry in a listing. */
    record Read() implements Call {}
}
