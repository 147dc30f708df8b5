package io.cyxcloud.events.chunk;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import java.util.List;

/**
 * Events of {@code cyx.placements}: assignments and reassignments of shards to nodes. Times are
 * Unix ms.
 */
public sealed interface PlacementEvent {
    ChunkId chunk();

    /**
     * The writer chose the nodes for a chunk's shards.
     *
     * @param lengthBytes encrypted size of the chunk in bytes, before padding to k equal shards
     * @param shardSizeBytes size of each shard in bytes
     * @param nodes distinct node ids; element i is the node for shard i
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
            List<NodeId> nodes,
            long placedMs,
            long leaseEndMs,
            List<String> datacenters)
            implements PlacementEvent {
        public ChunkPlaced {
            nodes = List.copyOf(nodes);
            datacenters = List.copyOf(datacenters);
            if (nodes.size() != scheme.totalShards()
                    || nodes.stream().distinct().count() != nodes.size()) {
                throw new IllegalArgumentException(
                        "a placement needs " + scheme.totalShards() + " distinct nodes: " + nodes);
            }
            if (shardSizeBytes != scheme.shardSizeBytes(lengthBytes)) {
                throw new IllegalArgumentException(
                        "shard size %d does not match chunk size %d"
                                .formatted(shardSizeBytes, lengthBytes));
            }
        }

        /** Creates a placement without a datacenter restriction. */
        public ChunkPlaced(
                ChunkId chunk,
                String storageClass,
                RedundancyScheme scheme,
                long mapEpoch,
                int lengthBytes,
                int shardSizeBytes,
                List<NodeId> nodes,
                long placedMs,
                long leaseEndMs) {
            this(
                    chunk,
                    storageClass,
                    scheme,
                    mapEpoch,
                    lengthBytes,
                    shardSizeBytes,
                    nodes,
                    placedMs,
                    leaseEndMs,
                    List.of());
        }

        /** Creates a placement for a stream without a lease. */
        public ChunkPlaced(
                ChunkId chunk,
                String storageClass,
                RedundancyScheme scheme,
                long mapEpoch,
                int lengthBytes,
                int shardSizeBytes,
                List<NodeId> nodes,
                long placedMs) {
            this(
                    chunk,
                    storageClass,
                    scheme,
                    mapEpoch,
                    lengthBytes,
                    shardSizeBytes,
                    nodes,
                    placedMs,
                    0);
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

    /** A shard push failed and was redirected to the next node in placement order. */
    record ShardRedirected(ShardId shard, NodeId from, NodeId to, long atMs)
            implements PlacementEvent {
        @Override
        public ChunkId chunk() {
            return shard.chunk();
        }
    }

    /**
     * A shard should move to another node, to balance usage or to fix a placement rule violation.
     * The source copy is deleted only after the shard is copied. A later request for the same chunk
     * supersedes this one.
     *
     * @param reason human-readable reason for the move
     */
    record ShardMoveRequested(ShardId shard, NodeId from, NodeId to, String reason, long atMs)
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
