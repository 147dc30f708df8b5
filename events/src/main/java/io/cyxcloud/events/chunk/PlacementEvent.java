package io.cyxcloud.events.chunk;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import java.util.List;

/**
 * Events of {@code cyx.placements}: assignments and reassignments of shards to disks. Times are
 * Unix ms.
 */
public sealed interface PlacementEvent {
    ChunkId chunk();

    /**
     * The writer chose the disks for a chunk's shards.
     *
     * @param lengthBytes encrypted size of the chunk in bytes, before padding to k equal shards
     * @param shardSizeBytes size of each shard in bytes
     * @param disks distinct disk ids; element i is the disk for shard i
     * @param leaseEndMs deadline for committing the stream, Unix ms; 0 if the stream has no lease
     * @param datacenters datacenters that may ever store the shards; empty for all
     */
    record ChunkPlaced(
            ChunkId chunk,
            String storageClass,
            RedundancyScheme scheme,
            long mapEpoch,
            int lengthBytes,
            int shardSizeBytes,
            List<DiskId> disks,
            long placedMs,
            long leaseEndMs,
            List<String> datacenters)
            implements PlacementEvent {
        public ChunkPlaced {
            disks = List.copyOf(disks);
            datacenters = List.copyOf(datacenters);
            if (disks.size() != scheme.totalShards()
                    || disks.stream().distinct().count() != disks.size()) {
                throw new IllegalArgumentException(
                        "a placement needs " + scheme.totalShards() + " distinct disks: " + disks);
            }
            if (shardSizeBytes != scheme.shardSizeBytes(lengthBytes)) {
                throw new IllegalArgumentException(
                        "shard size %d does not match chunk size %d"
                                .formatted(shardSizeBytes, lengthBytes));
            }
        }
    }

    /**
     * The writer failed and will never commit the stream, so its shards are deleted immediately.
     */
    record StreamAbandoned(StreamId stream, long atMs) implements PlacementEvent {
        /** Returns the stream's first chunk. The event applies to all chunks of the stream. */
        @Override
        public ChunkId chunk() {
            return new ChunkId(stream, 0);
        }
    }

    /** A step in re-encoding a stream, which stores its chunks again as a new generation. */
    sealed interface Reencoding extends PlacementEvent {
        StreamId stream();

        int generation();

        /** Returns the first chunk of the new generation. */
        @Override
        default ChunkId chunk() {
            return ChunkId.of(stream(), generation(), 0);
        }

        private static void checkGeneration(int generation) {
            if (generation < 1 || generation > ChunkId.GENERATION_MAX) {
                throw new IllegalArgumentException(
                        "generation " + generation + ": expected 1.." + ChunkId.GENERATION_MAX);
            }
        }
    }

    /**
     * A writer claims a generation, which abandons any unfinished one. Ignored unless the
     * generation is higher than all that were claimed before.
     *
     * @param claim a random number other than 0, by which the writer recognizes that it has won
     * @param atMs estimated log time
     */
    record ReencodingStarted(StreamId stream, int generation, long claim, long atMs)
            implements Reencoding {
        public ReencodingStarted {
            Reencoding.checkGeneration(generation);
            if (claim == 0) {
                throw new IllegalArgumentException("a claim must not be 0");
            }
        }
    }

    /**
     * The writer has finished with its generation. Ignored unless that is the open claim.
     *
     * @param complete whether all new chunks are durable and replace the current ones; otherwise
     *     the new ones are abandoned
     * @param atMs estimated log time
     * @param keepMs how long the shards of the replaced or abandoned chunks are kept
     */
    record ReencodingEnded(
            StreamId stream, int generation, boolean complete, long atMs, long keepMs)
            implements Reencoding {
        public ReencodingEnded {
            Reencoding.checkGeneration(generation);
        }
    }

    /** A shard push failed and was redirected to the next disk in placement order. */
    record ShardRedirected(ShardId shard, DiskId from, DiskId to, long atMs)
            implements PlacementEvent {
        @Override
        public ChunkId chunk() {
            return shard.chunk();
        }
    }

    /**
     * A shard should move to another disk, to balance usage or to fix a placement rule violation.
     * The source copy is deleted only after the shard is copied. A later request for the same chunk
     * supersedes this one.
     *
     * @param reason human-readable reason for the move
     */
    record ShardMoveRequested(ShardId shard, DiskId from, DiskId to, String reason, long atMs)
            implements PlacementEvent {
        public ShardMoveRequested {
            if (from.equals(to)) {
                throw new IllegalArgumentException(
                        "cannot move " + shard + " from " + from + " to itself");
            }
        }

        @Override
        public ChunkId chunk() {
            return shard.chunk();
        }
    }
}
