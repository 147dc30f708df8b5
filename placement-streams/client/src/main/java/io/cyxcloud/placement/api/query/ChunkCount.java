package io.cyxcloud.placement.api.query;

import io.cyxcloud.events.value.FailureDomain;
import java.util.List;
import java.util.stream.Stream;

/**
 * The number of chunks that share a coding and a health state.
 *
 * @param availableCount available shards per chunk
 * @param lossesSurvived further shard losses that each chunk tolerates in the worst case; -1 if it
 *     is unreadable
 * @param settling whether shards are in flight with none missing, or the write quorum has not been
 *     reached and may never be
 * @param chunkCount number of chunks in this group
 * @param dataBytes total size of the chunks, excluding parity
 * @param domainsSurvived for each {@link FailureDomain} in order, how many may be lost with the
 *     shards where they are now; empty if none or unknown
 * @param lostBackup whether they are unreadable files of the log's backup or archive
 */
public record ChunkCount(
        ChunkCoding coding,
        int availableCount,
        int lossesSurvived,
        boolean settling,
        long chunkCount,
        long dataBytes,
        List<Integer> domainsSurvived,
        boolean lostBackup) {
    public ChunkCount {
        domainsSurvived = List.copyOf(domainsSurvived);
        int shardCount = coding.scheme().totalShards();
        if (availableCount < 0 || availableCount > shardCount) {
            throw new IllegalArgumentException(
                    availableCount
                            + " available shards is out of range for "
                            + shardCount
                            + " shards");
        }
    }

    /** Returns how many domains of a kind may be lost; 0 if that is unknown. */
    public int survived(FailureDomain kind) {
        return domainsSurvived.isEmpty()
                ? 0
                : domainsSurvived.get(List.of(FailureDomain.values()).indexOf(kind));
    }

    /** Adds chunks of the same coding and health. The worst placed one counts. */
    public ChunkCount plus(ChunkCount other) {
        return new ChunkCount(
                coding,
                availableCount,
                lossesSurvived,
                settling,
                chunkCount + other.chunkCount,
                dataBytes + other.dataBytes,
                domainsSurvived.equals(other.domainsSurvived)
                        ? domainsSurvived
                        : Stream.of(FailureDomain.values())
                                .map(kind -> Math.min(survived(kind), other.survived(kind)))
                                .toList(),
                lostBackup);
    }

    /** Returns whether shards are missing. */
    public boolean isDegraded() {
        return !settling && availableCount < shardCount();
    }

    /** Returns the name under which the chunks are reported. */
    public String storageClass() {
        return lostBackup ? "BACKUP" : coding.storageClass();
    }

    /** Returns the shards per chunk at full redundancy. */
    public int shardCount() {
        return coding.scheme().totalShards();
    }
}
