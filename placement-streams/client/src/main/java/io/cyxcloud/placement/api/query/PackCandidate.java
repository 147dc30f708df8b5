package io.cyxcloud.placement.api.query;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.value.StreamId;

/**
 * A pack that is worth compacting.
 *
 * @param ownerCount number of existing versions in the pack, without those only in the history
 * @param liveBytes plaintext size of those versions
 */
public record PackCandidate(ChunkLocation location, int ownerCount, long liveBytes) {
    public StreamId pack() {
        return location.chunk().stream();
    }
}
