package io.cyxcloud.ingest.read;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.ingest.api.ChunkDirectory;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Ranks the disks that may store each shard of a chunk. Disks that acknowledged the shard come
 * before disks that were only sent it. Disks that the cluster map shows as unreachable, or that
 * failed an earlier fetch, are a last resort. Serves consecutive fetches of one thread.
 */
public final class ShardSources {
    /** The copy of a shard on one disk. */
    public record Copy(int index, DiskId disk) {}

    private final ChunkLocation location;
    private final ChunkDirectory directory;
    private final Set<Copy> excluded = new HashSet<>();
    private final Set<Copy> suspect = new HashSet<>();

    public ShardSources(ChunkLocation location, ChunkDirectory directory) {
        this.location = location;
        this.directory = directory;
    }

    ChunkLocation location() {
        return location;
    }

    /** Prevents all further reads of a copy. */
    public void exclude(Copy copy) {
        excluded.add(copy);
    }

    /** Makes a copy that could not be read a last resort. */
    void suspect(Copy copy) {
        suspect.add(copy);
    }

    /**
     * Returns the best disk for a shard, or null if there is none.
     *
     * @param likely whether to choose among the disks that are expected to respond, or the others
     * @param failed the copies that the calling fetch has already tried
     */
    @Nullable DiskInfo best(int index, boolean likely, Set<Copy> failed) {
        DiskInfo unacknowledged = null;
        for (ShardLocation shard : location.shards()) {
            if (shard.index() != index || contains(excluded, shard) || contains(failed, shard)) {
                continue;
            }
            DiskInfo disk = directory.disk(shard.disk()).orElse(null);
            if (disk == null
                    || likely != (disk.health().isResponsive() && !contains(suspect, shard))) {
                continue;
            }
            if (shard.acknowledged()) {
                return disk;
            }
            unacknowledged = unacknowledged == null ? disk : unacknowledged;
        }
        return unacknowledged;
    }

    private static boolean contains(Set<Copy> copies, ShardLocation shard) {
        return !copies.isEmpty() && copies.contains(new Copy(shard.index(), shard.disk()));
    }
}
