package io.cyxcloud.ingest.erasure.core;

import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/** The code of a scheme without parity. It computes nothing, and tolerates no loss. */
record NoParity(int dataShards) implements ErasureCode {
    @Override
    public int parityShards() {
        return 0;
    }

    @Override
    public void encode(MemorySegment[] data, MemorySegment[] parity) {
        Shards.requireCount("data", data, dataShards);
        Shards.requireCount("parity", parity, 0);
    }

    @Override
    public void reconstruct(
            @Nullable MemorySegment[] shards, int[] requested, MemorySegment[] outputs) {
        if (requested.length > 0) {
            throw new IllegalArgumentException("a shard cannot be reconstructed without parity");
        }
    }
}
