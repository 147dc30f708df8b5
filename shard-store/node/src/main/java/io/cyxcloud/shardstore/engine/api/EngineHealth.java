package io.cyxcloud.shardstore.engine.api;

/** The health of one disk. */
public sealed interface EngineHealth {
    /** Prefix of the reason of a disk that is {@link Degraded} because it is full. */
    String FULL = "disk full: ";

    /** Reads, writes and compaction all work. */
    record Healthy() implements EngineHealth {}

    /** Reads and deletions work, but another function does not, as {@code reason} explains. */
    record Degraded(String reason) implements EngineHealth {}

    /** Writes are impossible. Reads are still attempted. */
    record Failed(String reason) implements EngineHealth {}
}
