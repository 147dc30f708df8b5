package io.cyxcloud.ingest.api;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.DiskInfo;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Rebuilds lost shards. Calls block and are meant for virtual threads. Thread-safe. */
public interface ShardRebuilder {
    /** The result for one shard. */
    sealed interface Outcome {
        /** The target disk already had the shard, and its content matches its hash. */
        record Intact(int sizeBytes, Bytes blake3) implements Outcome {}

        /**
         * The shard was copied or reconstructed and is durable on the target disk.
         *
         * @param sources indexes of the shards read for all shards reconstructed together; empty if
         *     the shard was copied
         */
        record Rebuilt(int sizeBytes, Bytes blake3, List<Integer> sources) implements Outcome {
            public Rebuilt {
                sources = List.copyOf(sources);
            }
        }

        /** The target disk did not respond or did not store the shard. */
        record Failed(String reason) implements Outcome {}

        /**
         * The reconstructed shard does not match the hash recorded on the target disk. Either that
         * record is wrong, or a source shard is wrong despite matching its own hash. The shard was
         * not pushed. It must not be pushed to another disk either, because that disk could not
         * detect the mismatch.
         */
        record HashMismatch(String reason) implements Outcome {}
    }

    /**
     * Ensures that each target disk stores its shard. A shard is copied if another disk has a copy
     * that matches its hash. All remaining shards are reconstructed from a single read of the
     * source shards.
     *
     * @param targets the target disk by shard index; not empty
     * @return the outcome by shard index
     * @throws io.cyxcloud.ingest.error.IngestException {@code UNREADABLE} if the reachable shards
     *     are not enough for reconstruction, or {@code OVERLOADED}
     */
    Map<Integer, Outcome> rebuild(ChunkLocation location, Map<Integer, DiskInfo> targets)
            throws IOException;
}
