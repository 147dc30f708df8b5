package io.cyxcloud.ingest.core;

import io.cyxcloud.events.value.ChunkSizes;

/**
 * Chooses the chunk sizes of a stream. Sizes are plaintext bytes and multiples of 64 KiB, from 256
 * KiB to 64 MiB. A stream shorter than one chunk becomes a single smaller chunk.
 */
public sealed interface ChunkSizing {
    /** Returns the sizes for a stream of known length. */
    ChunkSizes ofLength(long lengthBytes);

    /** Returns the sizes for a stream whose length is not known in advance. */
    ChunkSizes ofUnknownLength();

    /** Returns the largest chunk size that this policy produces. */
    int chunkSizeBytesMax();

    /** Uses the same size for every chunk. */
    record Fixed(int chunkSizeBytes) implements ChunkSizing {
        public Fixed {
            requireValid("chunk size", chunkSizeBytes);
        }

        @Override
        public ChunkSizes ofLength(long lengthBytes) {
            return ChunkSizes.uniform((int) Math.min(lengthBytes, chunkSizeBytes));
        }

        @Override
        public ChunkSizes ofUnknownLength() {
            return ChunkSizes.uniform(chunkSizeBytes);
        }

        @Override
        public int chunkSizeBytesMax() {
            return chunkSizeBytes;
        }
    }

    /**
     * Sizes chunks by the bandwidth-delay product of the path to the nodes, so that one chunk is in
     * flight while the next is encoded. Aims for at most {@link #CHUNK_COUNT_MAX} chunks.
     *
     * <pre>
     * bdp = bandwidth * latency
     * chunks = clamp(length / bdp, 10, 1000)
     * size = clamp(length / chunks, min, max), rounded up to a multiple of 64 KiB
     * </pre>
     *
     * @param bandwidthBytesPerSecond the bandwidth of the path to the nodes
     * @param latencyMs the response time of a node
     * @param chunkSizeBytesMin the size below which extra requests cost more than the overlap gains
     * @param chunkSizeBytesUnknown the initial size for a stream of unknown length; doubles every
     *     64 chunks
     */
    record BandwidthDelay(
            long bandwidthBytesPerSecond,
            int latencyMs,
            int chunkSizeBytesMin,
            int chunkSizeBytesMax,
            int chunkSizeBytesUnknown)
            implements ChunkSizing {
        public static final int CHUNK_COUNT_MIN = 10;
        public static final int CHUNK_COUNT_MAX = 1000;

        private static final long BANDWIDTH_MAX = 1L << 40;
        private static final int LATENCY_MS_MAX = 10_000;

        public BandwidthDelay {
            requireValid("smallest chunk", chunkSizeBytesMin);
            requireValid("largest chunk", chunkSizeBytesMax);
            requireValid("first chunk", chunkSizeBytesUnknown);
            boolean valid =
                    chunkSizeBytesMin <= chunkSizeBytesMax
                            && bandwidthBytesPerSecond >= 1000
                            && bandwidthBytesPerSecond <= BANDWIDTH_MAX
                            && latencyMs >= 1
                            && latencyMs <= LATENCY_MS_MAX;
            if (!valid) {
                throw new IllegalArgumentException(
                        "invalid chunk sizing: %d to %d bytes per chunk, %d bytes per second, %d ms latency"
                                .formatted(
                                        chunkSizeBytesMin,
                                        chunkSizeBytesMax,
                                        bandwidthBytesPerSecond,
                                        latencyMs));
            }
        }

        @Override
        public ChunkSizes ofLength(long lengthBytes) {
            long productBytes = Math.max(1, bandwidthBytesPerSecond / 1000 * latencyMs);
            long chunks = Math.clamp(lengthBytes / productBytes, CHUNK_COUNT_MIN, CHUNK_COUNT_MAX);
            long segments = Math.ceilDiv(lengthBytes, chunks * ChunkPlan.SEGMENT_BYTES);
            int size =
                    Math.clamp(
                            segments * ChunkPlan.SEGMENT_BYTES,
                            chunkSizeBytesMin,
                            chunkSizeBytesMax);
            return ChunkSizes.uniform((int) Math.min(lengthBytes, size));
        }

        @Override
        public ChunkSizes ofUnknownLength() {
            int first = Math.min(chunkSizeBytesUnknown, chunkSizeBytesMax);
            return new ChunkSizes(first, first * Integer.highestOneBit(chunkSizeBytesMax / first));
        }
    }

    private static void requireValid(String name, int bytes) {
        if (bytes < ChunkPlan.CHUNK_SIZE_BYTES_MIN
                || bytes > ChunkPlan.CHUNK_SIZE_BYTES_MAX
                || bytes % ChunkPlan.SEGMENT_BYTES != 0) {
            throw new IllegalArgumentException(
                    "%s %d: expected a multiple of 65536 from 262144 to 67108864"
                            .formatted(name, bytes));
        }
    }
}
