package io.cyxcloud.backup.files;

import io.cyxcloud.events.chunk.ChunkHealth;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The shards of one system stream that the disks listed. A file is always a single chunk.
 *
 * @param shards in any order; an index repeats if a repair or a move left two copies
 */
record StreamShards(StreamId stream, StorageClass storageClass, List<Copy> shards) {
    /** One shard on one disk. */
    record Copy(int index, DiskInfo disk, int sizeBytes) {}

    /** Returns the number of different shards. */
    int distinctCount() {
        return (int) shards.stream().mapToInt(Copy::index).distinct().count();
    }

    /** Returns whether there are enough shards to decode the stream, if all are intact. */
    boolean isDecodable() {
        return distinctCount() >= storageClass.scheme().readQuorum();
    }

    /**
     * Returns the location of the chunk. Copies whose size differs from most others are omitted.
     */
    ChunkLocation location() {
        int sizeBytes =
                Collections.max(
                                shards.stream()
                                        .collect(
                                                Collectors.groupingBy(
                                                        Copy::sizeBytes, Collectors.counting()))
                                        .entrySet(),
                                Map.Entry.comparingByValue())
                        .getKey();
        RedundancyScheme scheme = storageClass.scheme();
        return new ChunkLocation(
                new ChunkId(stream, 0),
                storageClass.name(),
                scheme,
                sizeBytes * scheme.dataShards(),
                sizeBytes,
                shards.stream()
                        .filter(copy -> copy.sizeBytes() == sizeBytes)
                        .sorted(Comparator.comparingInt(Copy::index))
                        .map(copy -> new ShardLocation(copy.index(), copy.disk().id(), true))
                        .toList(),
                new ChunkHealth(List.of(), 0));
    }

    List<DiskInfo> disks() {
        return shards.stream().map(Copy::disk).distinct().toList();
    }
}
