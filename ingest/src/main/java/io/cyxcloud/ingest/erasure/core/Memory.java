package io.cyxcloud.ingest.erasure.core;

import java.lang.foreign.MemorySegment;

/**
 * Exposes all off-heap memory as one segment whose offsets are addresses. Kernels access memory
 * through this constant, so the compiler knows its type and needs no scope or bounds check in inner
 * loops. Other users of segments cannot make the access polymorphic either. Code that takes a
 * segment's address must check the segment's size and scope, and must keep the segment reachable.
 */
final class Memory {
    @SuppressWarnings("restricted") // the kernels are only used when native access is enabled
    static final MemorySegment ALL = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

    private Memory() {}
}
