package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.query.ChunkCount;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.placement.chunk.core.ChunkTally;
import io.cyxcloud.placement.chunk.core.UnavailableNodes;
import io.cyxcloud.placement.runtime.CachedRowCounter;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Bytes;

/**
 * Counts chunk rows by health. Each row is evaluated against the nodes that are unavailable when it
 * is visited.
 */
final class ChunkRowCounter implements CachedRowCounter.Tally<List<ChunkCount>> {
    private final ChunkTally tally;
    private final Supplier<UnavailableNodes> unavailable;

    ChunkRowCounter(Supplier<UnavailableNodes> unavailable, List<NodeInfo> nodes) {
        this.tally = new ChunkTally(nodes);
        this.unavailable = unavailable;
    }

    @Override
    public void add(Bytes key, byte[] row) {
        tally.add(ChunkView.CHUNK.decode(row), unavailable.get());
    }

    @Override
    public List<ChunkCount> counts() {
        return tally.counts();
    }
}
