package io.cyxcloud.events.codec;

/** The classification of one Kafka record by {@link RecordDecoder}. Immutable. */
public sealed interface Decoded<T> {
    /** A record that this software understands. */
    record Valid<T>(T value) implements Decoded<T> {}

    /** A record that is quarantined: every consumer skips it, in every software version. */
    record Foreign<T>(String reason) implements Decoded<T> {}

    /** A record of newer CyxCloud software. A consumer that keeps state must not skip it. */
    record Newer<T>(String reason) implements Decoded<T> {}

    /** A placeholder that a recovery wrote for an offset without a record. */
    record Padding<T>() implements Decoded<T> {}
}
