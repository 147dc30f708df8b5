package io.cyxcloud.simulator;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The shards that are really on the simulated disks, regardless of the log. Not thread-safe. */
final class SimDisks {
    /** A shard on a node. */
    record ShardCopy(int chunk, int index, SimNode node) {}

    /** Selects every disk of a node. */
    static final int ALL = -1;

    private final SimEventQueue agenda;
    private final SimFleet fleet;
    private final SimMeasurements measured;
    private final CodeTable code;
    private final int total;
    private final ShardTable places;
    private final NodeChunks byDisk = new NodeChunks();
    private final Map<Long, Long> corruptedMs = new HashMap<>();

    /** Per chunk. Shards on temporarily unavailable nodes count. */
    private final byte[] availableCounts;

    /** Chunks that can no longer be decoded. */
    private final BitSet lost = new BitSet();

    private boolean[] none = new boolean[0];

    SimDisks(
            SimEventQueue agenda,
            SimFleet fleet,
            SimMeasurements measured,
            CodeTable code,
            int total,
            short[] placed) {
        this.agenda = agenda;
        this.fleet = fleet;
        this.measured = measured;
        this.code = code;
        this.total = total;
        this.places = new ShardTable(total, placed);
        this.availableCounts = new byte[placed.length / total];
        for (int chunk = 0; chunk < availableCounts.length; chunk++) {
            availableCounts[chunk] = (byte) total;
            for (int index = 0; index < total; index++) {
                byDisk.add(placed[chunk * total + index], chunk);
            }
        }
    }

    /**
     * Returns the chunks that have or had a shard on each node. A chunk may appear more than once.
     */
    NodeChunks byDisk() {
        return byDisk;
    }

    boolean has(int chunk, int index, SimNode node) {
        return places.has(chunk, index, node.number);
    }

    /** Returns the number of the chunk's shards that exist on some disk. */
    int availableCount(int chunk) {
        return availableCounts[chunk];
    }

    /** Returns the mask of shards held by nodes that are up. */
    int readable(int chunk) {
        int[] mask = new int[1];
        places.forEach(
                chunk,
                (index, node, present, _) -> {
                    if (present && fleet.node(node).isUp()) {
                        mask[0] |= 1 << index;
                    }
                });
        return mask[0];
    }

    /** Stores a shard durably on a node. */
    void store(int chunk, int index, SimNode node) {
        int before = mask(chunk);
        if ((before & 1 << index) == 0) {
            long lostMs = lostMs(chunk, index);
            corruptedMs.remove(key(chunk, index));
            measured.restored(total - Integer.bitCount(before), agenda.nowMs() - lostMs);
        }
        if (places.set(chunk, index, node.number, true)) {
            byDisk.add(node.number, chunk);
        }
        count(chunk);
    }

    /** Loses one disk of a node, or {@link #ALL}, and returns the lost copies. */
    List<ShardCopy> lose(SimNode node, int disk) {
        List<ShardCopy> lost = new ArrayList<>();
        for (int i = 0; i < byDisk.count(node.number); i++) {
            int chunk = byDisk.chunk(node.number, i);
            if (disk == ALL || node.diskOf(chunk) == disk) {
                List<ShardCopy> here = new ArrayList<>();
                places.forEach(
                        chunk,
                        (index, at, present, _) -> {
                            if (present && at == node.number) {
                                here.add(new ShardCopy(chunk, index, node));
                            }
                        });
                here.forEach(this::remove);
                lost.addAll(here);
            }
        }
        return lost;
    }

    void corrupt(ShardCopy copy) {
        corruptedMs.put(key(copy.chunk(), copy.index()), agenda.nowMs());
        remove(copy);
    }

    /** Removes a copy if it exists. */
    void remove(ShardCopy copy) {
        places.set(copy.chunk(), copy.index(), copy.node().number, false);
        count(copy.chunk());
    }

    /** Returns the number of chunks that can no longer be decoded. */
    int lostCount() {
        return lost.cardinality();
    }

    boolean isLost(int chunk) {
        return lost.get(chunk);
    }

    private void count(int chunk) {
        int mask = mask(chunk);
        int now = Integer.bitCount(mask);
        if (!lost.get(chunk) && !code.isDecodable(mask)) {
            lost.set(chunk);
            measured.lostChunks++;
        }
        measured.onDisks(availableCounts[chunk], now, agenda.nowMs());
        availableCounts[chunk] = (byte) now;
    }

    private int mask(int chunk) {
        if (none.length < fleet.nodes().size()) {
            none = new boolean[fleet.nodes().size() + 64];
        }
        return places.availableMask(chunk, none);
    }

    /** Returns when the shard's last copy was lost. */
    private long lostMs(int chunk, int index) {
        long[] lastMs = {corruptedMs.getOrDefault(key(chunk, index), 0L)};
        places.forEach(
                chunk,
                (at, number, _, _) -> {
                    if (at == index) {
                        SimNode node = fleet.node(number);
                        long ms =
                                node.isLost() ? node.lostMs() : node.diskLostMs(node.diskOf(chunk));
                        if (ms != Long.MAX_VALUE) {
                            lastMs[0] = Math.max(lastMs[0], ms);
                        }
                    }
                });
        return lastMs[0];
    }

    private static long key(int chunk, int index) {
        return (long) chunk << 8 | index;
    }

    void forEach(int chunk, ShardTable.Visitor visitor) {
        places.forEach(chunk, visitor);
    }
}
