package io.cyxcloud.ingest.erasure.core;

import java.lang.foreign.MemorySegment;

/** Validates the shard arguments of coding calls. */
final class Shards {
    private Shards() {}

    static void requireCount(String role, MemorySegment[] segments, int count) {
        if (segments.length != count) {
            throw new IllegalArgumentException(
                    "expected " + count + " " + role + " segments but got " + segments.length);
        }
    }

    /** Checks that all shards have the given size and that the outputs are writable. */
    static long requireSameSize(long size, MemorySegment[] inputs, MemorySegment[] outputs) {
        for (MemorySegment input : inputs) {
            requireSize(size, input);
        }
        for (MemorySegment output : outputs) {
            requireSize(size, output);
            if (output.isReadOnly()) {
                throw new IllegalArgumentException("an output is read-only");
            }
        }
        return size;
    }

    private static void requireSize(long size, MemorySegment segment) {
        if (segment.byteSize() != size) {
            throw new IllegalArgumentException(
                    "expected a shard of " + size + " bytes but got " + segment.byteSize());
        }
    }
}
