package io.cyxcloud.simulator;

import java.util.Arrays;

/**
 * Records which nodes hold or held each shard of each chunk. A shard takes three bytes at its
 * original location and ten more for each additional one. Locations are never removed. Not
 * thread-safe.
 *
 * <ul>
 *   <li>{@code placed[chunk * total + index]}: the original node; shared with other tables
 *   <li>{@code gone[chunk]}: bit i is set if shard i is gone from its original node
 *   <li>{@code first[chunk], next[entry]}: list of additional locations, ended by -1
 *   <li>{@code nodes[entry], indexes[entry]}: node and shard index; bit 7 marks a copy as gone
 * </ul>
 */
final class ShardTable {
    /** Visits each location of a chunk's shards. */
    interface Visitor {
        void visit(int index, int node, boolean present, boolean placed);
    }

    private static final int NONE = -1;
    private static final int GONE_BIT = 0x80;
    private static final int INDEX_BITS = 0x7f;

    private final int total;
    private final short[] placed;
    private final char[] gone;
    private final int[] first;
    private int[] next = new int[16];
    private short[] nodes = new short[16];
    private byte[] indexes = new byte[16];
    private int entries;

    /**
     * Starts with every shard at its original location.
     *
     * @param placed the original node of each shard; not modified
     */
    ShardTable(int total, short[] placed) {
        this.total = total;
        this.placed = placed;
        int chunks = placed.length / total;
        gone = new char[chunks];
        first = new int[chunks];
        Arrays.fill(first, NONE);
    }

    int placedOn(int chunk, int index) {
        return placed[chunk * total + index];
    }

    /** Returns whether every shard is at its original location and nowhere else. */
    boolean isAsPlaced(int chunk) {
        return gone[chunk] == 0 && first[chunk] == NONE;
    }

    void forEach(int chunk, Visitor visitor) {
        for (int index = 0; index < total; index++) {
            boolean present = (gone[chunk] & 1 << index) == 0;
            visitor.visit(index, placedOn(chunk, index), present, true);
        }
        for (int at = first[chunk]; at != NONE; at = next[at]) {
            boolean present = (indexes[at] & GONE_BIT) == 0;
            visitor.visit(indexes[at] & INDEX_BITS, nodes[at], present, false);
        }
    }

    boolean has(int chunk, int index, int node) {
        if (placedOn(chunk, index) == node) {
            return (gone[chunk] & 1 << index) == 0;
        }
        int at = find(chunk, index, node);
        return at != NONE && (indexes[at] & GONE_BIT) == 0;
    }

    /** Returns the mask of shards that are present on a node that is not down. */
    int availableMask(int chunk, boolean[] down) {
        int availableMask = 0;
        for (int index = 0; index < total; index++) {
            if ((gone[chunk] & 1 << index) == 0 && !down[placedOn(chunk, index)]) {
                availableMask |= 1 << index;
            }
        }
        for (int at = first[chunk]; at != NONE; at = next[at]) {
            if ((indexes[at] & GONE_BIT) == 0 && !down[nodes[at]]) {
                availableMask |= 1 << (indexes[at] & INDEX_BITS);
            }
        }
        return availableMask;
    }

    /** Sets whether a node holds a shard, and returns whether the location is new. */
    boolean set(int chunk, int index, int node, boolean present) {
        if (placedOn(chunk, index) == node) {
            int bit = 1 << index;
            gone[chunk] = (char) (present ? gone[chunk] & ~bit : gone[chunk] | bit);
            return false;
        }
        int at = find(chunk, index, node);
        boolean isNew = at == NONE;
        if (isNew) {
            at = append(chunk, node);
        }
        indexes[at] = (byte) (present ? index : index | GONE_BIT);
        return isNew;
    }

    private int find(int chunk, int index, int node) {
        for (int at = first[chunk]; at != NONE; at = next[at]) {
            if (nodes[at] == node && (indexes[at] & INDEX_BITS) == index) {
                return at;
            }
        }
        return NONE;
    }

    private int append(int chunk, int node) {
        if (entries == next.length) {
            int length = entries * 2;
            next = Arrays.copyOf(next, length);
            nodes = Arrays.copyOf(nodes, length);
            indexes = Arrays.copyOf(indexes, length);
        }
        nodes[entries] = (short) node;
        next[entries] = first[chunk];
        first[chunk] = entries;
        return entries++;
    }
}
