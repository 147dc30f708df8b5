package io.cyxcloud.ingest.core;

import io.cyxcloud.events.value.ChunkSizes;

/**
 * Chooses the chunk sizes of a stream. Sizes are plaintext bytes and multiples of 64 KiB, from 256
 * KiB to 32 MiB. A stream shorter than one chunk becomes a single smaller chunk.
 */
public sealed interface ChunkSizing {
    /**
     * Returns the sizes for a stream.
     *
     * @param lengthBytes negative if the length is not known in advance
     */
    ChunkSizes sizes(long lengthBytes);

    /**
     * Returns the sizes to use instead of the planned ones, given how long the client took to send
     * the first {@link StripeLayout#ONE_STRIPE_BYTES}. No chunk has been sent by then.
     */
    ChunkSizes forClientSpeed(ChunkSizes planned, long elapsedMs);

    /** Uses the same size for every chunk. */
    record Fixed(int chunkSizeBytes) implements ChunkSizing {
        public Fixed {
            if (chunkSizeBytes < ChunkPlan.CHUNK_SIZE_BYTES_MIN
                    || chunkSizeBytes > ChunkPlan.CHUNK_SIZE_BYTES_MAX
                    || chunkSizeBytes % ChunkPlan.SEGMENT_BYTES != 0) {
                throw new IllegalArgumentException(
                        "chunk size %d: expected a multiple of 65536 from 262144 to 33554432"
                                .formatted(chunkSizeBytes));
            }
        }

        @Override
        public ChunkSizes sizes(long lengthBytes) {
            return ChunkSizes.uniform(
                    lengthBytes < 0 ? chunkSizeBytes : (int) Math.min(lengthBytes, chunkSizeBytes));
        }

        @Override
        public ChunkSizes forClientSpeed(ChunkSizes planned, long elapsedMs) {
            return planned;
        }
    }

    /**
     * Uses chunks of 32 MiB. A stream of unknown length starts with smaller chunks, which double as
     * shown in {@link ChunkSizes}, because disks reserve space for a whole shard. A slow client
     * gets smaller chunks throughout, because a disk that restarts loses the shards of open chunks.
     *
     * @param openMsMax the longest that a chunk may take at the speed of the client's first MiB
     */
    record Adaptive(long openMsMax) implements ChunkSizing {
        /** Full-size chunks need about 1 MiB/s. */
        public static final Adaptive DEFAULT = new Adaptive(30_000);

        private static final int UNKNOWN_LENGTH_CHUNK_BYTES = 4 << 20;

        @Override
        public ChunkSizes sizes(long lengthBytes) {
            int size = ChunkPlan.CHUNK_SIZE_BYTES_MAX;
            return lengthBytes < 0
                    ? new ChunkSizes(UNKNOWN_LENGTH_CHUNK_BYTES, size)
                    : ChunkSizes.uniform((int) Math.min(lengthBytes, size));
        }

        @Override
        public ChunkSizes forClientSpeed(ChunkSizes planned, long elapsedMs) {
            long mibs = Math.max(1, openMsMax / Math.max(1, elapsedMs));
            if (mibs >= Math.ceilDiv(planned.largestBytes(), StripeLayout.ONE_STRIPE_BYTES)) {
                return planned;
            }
            int largest = Integer.highestOneBit((int) mibs) * StripeLayout.ONE_STRIPE_BYTES;
            return new ChunkSizes(Math.min(planned.firstBytes(), largest), largest);
        }
    }
}
