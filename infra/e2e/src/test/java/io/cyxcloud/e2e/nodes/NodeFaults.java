package io.cyxcloud.e2e.nodes;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.shardstore.engine.ShardEngine;
import io.cyxcloud.shardstore.engine.api.EngineConfig;
import io.cyxcloud.shardstore.hash.Blake3;
import io.cyxcloud.testkit.cluster.TestCluster;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Injects faults into storage nodes and their disks. Not thread-safe. */
final class NodeFaults {
    private static final Logger LOG = LoggerFactory.getLogger(NodeFaults.class);
    private static final int FLIPS_MAX = 5;
    private static final long CAPACITY_BYTES = 4L << 30; // Same as the cluster's nodes.

    enum Kind {
        /** The node stops and returns with its data. */
        STOPPED,
        /** The node returns with an empty disk. */
        DISK_REPLACED,
        /** Bits in the node's files flip while it runs. */
        BITS_FLIPPED,
        /** The node returns having silently lost some shards. */
        SHARDS_LOST,
        /** The node returns with a shard that was never placed on it. */
        STRAY_SHARD
    }

    private final TestCluster cluster;
    private final Random random;

    NodeFaults(TestCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
    }

    /**
     * Injects a fault.
     *
     * @return whether the node is now stopped and the caller must restart it
     */
    boolean inject(String node, Kind kind) throws Exception {
        LOG.info("{}: {}", node, kind);
        if (kind == Kind.BITS_FLIPPED) {
            flip(node);
            return false;
        }
        cluster.stopNode(node);
        switch (kind) {
            case STOPPED, BITS_FLIPPED -> {}
            case DISK_REPLACED -> deleteAll(cluster.roles().nodeDirectory(node));
            case SHARDS_LOST -> change(node, this::deleteRandomShards);
            case STRAY_SHARD -> change(node, NodeFaults::storeStray);
        }
        return true;
    }

    private void flip(String node) throws IOException {
        List<Path> segments;
        try (Stream<Path> files =
                Files.list(cluster.roles().nodeDirectory(node).resolve("segments"))) {
            segments = files.filter(f -> f.toString().endsWith(".seg")).sorted().toList();
        }
        for (int i = random.nextInt(FLIPS_MAX); i >= 0; i--) {
            Path segment = segments.get(random.nextInt(segments.size()));
            try (FileChannel file =
                    FileChannel.open(segment, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                if (file.size() == 0) {
                    continue;
                }
                long at = random.nextLong(file.size());
                ByteBuffer one = ByteBuffer.allocate(1);
                file.read(one, at);
                one.put(0, (byte) (one.get(0) ^ (1 << random.nextInt(Byte.SIZE))));
                file.write(one.clear(), at);
            } catch (NoSuchFileException e) {
                LOG.info("{} was compacted meanwhile", segment);
            }
        }
    }

    private interface Change {
        void apply(ShardEngine engine);
    }

    /** Modifies the disk and marks the changes as already published. */
    private void change(String node, Change change) {
        try (ShardEngine engine = engine(node)) {
            change.apply(engine);
        }
        try (ShardEngine engine = engine(node)) {
            engine.markPublished(engine.openedAt());
        }
    }

    private ShardEngine engine(String node) {
        return ShardEngine.open(
                cluster.roles().nodeDirectory(node), EngineConfig.ofCapacity(CAPACITY_BYTES));
    }

    private void deleteRandomShards(ShardEngine engine) {
        List<ShardId> shards = new ArrayList<>();
        engine.forEach((id, stat) -> shards.add(id));
        shards.sort(Comparator.comparing(ShardId::toString));
        for (ShardId shard : shards) {
            if (random.nextInt(3) == 0) {
                engine.delete(shard).join();
            }
        }
    }

    private static void storeStray(ShardEngine engine) {
        byte[] bytes = {1, 2, 3};
        ShardId stray = new ShardId(new ChunkId(new StreamId(UUID.randomUUID()), 0), 3);
        engine.put(stray, Unpooled.copiedBuffer(bytes), Blake3.hash(bytes)).join();
    }

    private static void deleteAll(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
