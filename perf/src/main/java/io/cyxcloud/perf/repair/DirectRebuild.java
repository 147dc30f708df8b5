package io.cyxcloud.perf.repair;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.ingest.DataPath;
import io.cyxcloud.ingest.api.ShardRebuilder;
import io.cyxcloud.ingest.api.ShardRebuilder.Outcome;
import io.cyxcloud.ingest.shards.DataPathLog;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.perf.cluster.BenchCluster;
import io.cyxcloud.repair.RepairConfig;
import io.cyxcloud.shardstore.client.ShardClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * The baseline for repair throughput. It reads, decodes and writes shards like a repair agent, but
 * with precomputed targets and no decisions, queries or log appends in between.
 */
final class DirectRebuild {
    private final BenchCluster cluster;
    private final int concurrency;

    DirectRebuild(BenchCluster cluster, int concurrency) {
        this.cluster = cluster;
        this.concurrency = concurrency;
    }

    /** Rebuilds the chunks' missing shards and returns the rate. */
    RebuildRate run(List<ChunkLocation> degraded) throws Exception {
        List<Callable<Long>> work = new ArrayList<>();
        try (EventLog log = new EventLog(cluster.kafka(), "bench", EventLog.Limits.BACKGROUND);
                ShardClient disks = cluster.shardClient();
                ExecutorService threads = Executors.newFixedThreadPool(concurrency)) {
            ShardRebuilder rebuilder =
                    DataPath.rebuilder(
                            RepairConfig.of(Path.of("unused")).dataPath(),
                            cluster.directory(),
                            ShardTransport.of(disks),
                            DataPathLog.of(log),
                            "bench");
            for (ChunkLocation chunk : degraded) {
                Map<Integer, DiskInfo> targets = targets(chunk);
                work.add(() -> rebuild(rebuilder, chunk, targets));
            }
            long startNs = System.nanoTime();
            long shards = 0;
            long bytes = 0;
            List<Future<Long>> done = threads.invokeAll(work);
            for (int i = 0; i < done.size(); i++) {
                shards += done.get(i).get();
                bytes += done.get(i).get() * degraded.get(i).shardSizeBytes();
            }
            return new RebuildRate(shards, bytes, (System.nanoTime() - startNs) / 1e9);
        }
    }

    private static long rebuild(
            ShardRebuilder rebuilder, ChunkLocation chunk, Map<Integer, DiskInfo> targets)
            throws IOException {
        for (Outcome outcome : rebuilder.rebuild(chunk, targets).values()) {
            if (!(outcome instanceof Outcome.Rebuilt)) {
                throw new IOException(chunk.chunk() + ": " + outcome);
            }
        }
        return targets.size();
    }

    /** Picks arbitrary target disks that hold no shard of the chunk. */
    private Map<Integer, DiskInfo> targets(ChunkLocation chunk) {
        List<DiskId> occupied = chunk.shards().stream().map(ShardLocation::disk).toList();
        List<DiskInfo> free =
                cluster.map().disks().stream()
                        .filter(disk ->
                                disk.health().acceptsShards() && !occupied.contains(disk.id()))
                        .toList();
        Map<Integer, DiskInfo> targets = new HashMap<>();
        int first = Math.floorMod(chunk.chunk().hashCode(), free.size());
        for (int index : chunk.health().missing()) {
            targets.put(index, free.get((first + targets.size()) % free.size()));
        }
        return targets;
    }
}
