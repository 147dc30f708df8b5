package io.cyxcloud.events.value;

import java.util.BitSet;
import java.util.Optional;

/**
 * Determines which shards an erasure code can reconstruct from which others. This depends only on
 * the code's parameters, because all codes used here are maximally recoverable. Sets contain shard
 * indexes from 0 to {@link #totalShards()} - 1, data shards first. No method modifies its
 * arguments.
 */
public sealed interface CodeFamily permits ReedSolomonFamily, LocalGroups {
    /** Returns k, the number of data shards. */
    int dataShards();

    int totalShards();

    /** Returns whether these shards can reconstruct all others. */
    boolean isDecodable(BitSet shards);

    /**
     * Returns how many of these shards can be lost, in the worst case, with the chunk still
     * decodable. Returns -1 if it is already undecodable.
     */
    int lossesSurvived(BitSet shards);

    /** Returns how many losses a fully redundant chunk tolerates in the worst case. */
    int lossesSurvived();

    /**
     * Selects the source shards for rebuilding a shard, minimizing additional reads.
     *
     * @param lost the shard to rebuild; never one of its own sources
     * @param held shards that have already been read
     * @param available shards that can be read
     * @return a subset of the held and available shards; empty if they cannot rebuild the shard
     */
    Optional<BitSet> sources(int lost, BitSet held, BitSet available);

    /** Returns the conventional name, such as {@code RS(10,4)}. */
    String label();
}
