package io.cyxcloud.ingest.erasure.core;

import io.cyxcloud.events.value.CodeFamily;
import io.cyxcloud.events.value.LocalGroups;
import io.cyxcloud.events.value.ReedSolomonFamily;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/**
 * A systematic code over GF(2^8). Shards 0 to k - 1 are the data, and the others are computed from
 * them.
 *
 * <p>Shards are on-heap or off-heap memory segments with any alignment. All shards in one call must
 * have the same size, which may be 0. Outputs must not overlap each other or the inputs. Only the
 * requested shards are computed. Thread-safe.
 */
public sealed interface ErasureCode permits ReedSolomon, LocalReconstruction, NoParity {
    /**
     * Creates the code for a family. Reuse the instance, because it computes and caches matrices.
     *
     * @throws IllegalArgumentException if the family has no supported code
     */
    static ErasureCode of(CodeFamily family, Coder coder) {
        return switch (family) {
            case ReedSolomonFamily(int k, int m) ->
                    m == 0 ? new NoParity(k) : ReedSolomon.of(k, m, coder);
            case LocalGroups shape -> LocalReconstruction.of(shape, coder);
        };
    }

    int dataShards();

    int parityShards();

    default int totalShards() {
        return dataShards() + parityShards();
    }

    /** Computes all parity shards from the data shards. */
    void encode(MemorySegment[] data, MemorySegment[] parity);

    /**
     * Computes the wanted data or parity shards from as few available shards as possible.
     *
     * @param shards all shards by index; null for a missing shard
     * @param requested indexes of missing shards, ascending
     * @param outputs the destinations, in the order of {@code requested}
     * @throws IllegalArgumentException if the available shards are not enough
     */
    void reconstruct(@Nullable MemorySegment[] shards, int[] requested, MemorySegment[] outputs);
}
