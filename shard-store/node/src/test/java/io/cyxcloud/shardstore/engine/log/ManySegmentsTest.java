package io.cyxcloud.shardstore.engine.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.ShardEngine;
import io.cyxcloud.shardstore.engine.TestDirectories;
import io.cyxcloud.shardstore.engine.TestShards;
import io.cyxcloud.shardstore.engine.api.DiskMaintenanceConfig;
import io.cyxcloud.shardstore.engine.api.DurableChange;
import io.cyxcloud.shardstore.engine.api.EngineConfig;
import io.cyxcloud.shardstore.engine.api.EngineListener;
import io.cyxcloud.shardstore.engine.index.IndexFold;
import io.cyxcloud.shardstore.engine.index.IndexSource;
import io.cyxcloud.shardstore.engine.index.SegmentUsage;
import io.cyxcloud.shardstore.engine.index.ShardIndex;
import io.cyxcloud.shardstore.hash.Blake3;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs an engine in a process that has far fewer file descriptors than segments. */
final class ManySegmentsTest {
    private static final int COUNT = 20_000;
    private static final byte[] PAYLOAD = {42};

    @Test
    void scrubsAndReopensUnderADescriptorLimit(@TempDir Path directory) throws Exception {
        fill(directory);
        Path output = directory.resolve("output");
        Process process =
                new ProcessBuilder(
                                "sh",
                                "-ec",
                                "ulimit -n 2048; exec \"$@\"",
                                "sh",
                                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                                "--add-modules=jdk.incubator.vector",
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-Xmx64m",
                                "-cp",
                                System.getProperty("java.class.path"),
                                ManySegmentsTest.class.getName(),
                                directory.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        try {
            boolean succeeded = process.waitFor(5, TimeUnit.MINUTES) && process.exitValue() == 0;
            assertThat(succeeded).as("%s", Files.readString(output)).isTrue();
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    /**
     * Bypasses the engine's syncs. Every hash is wrong, so the scrubber reports each shard it
     * reads.
     */
    private static void fill(Path directory) throws IOException {
        Files.createDirectory(directory.resolve("segments"));
        Bytes wrongHash = Blake3.hash(new byte[0]);
        int[] crcs = ShardSlice.crcsOf(Unpooled.wrappedBuffer(PAYLOAD));
        SegmentUsage usage = new SegmentUsage();
        try (ShardIndex index = IndexSource.rocks(directory.resolve("index"), 1 << 20).create()) {
            IndexFold fold = new IndexFold(index, usage);
            for (int number = 0; number < COUNT; number++) {
                var header =
                        new RecordHeader(RecordKind.SHARD, TestShards.id(number), 1, wrongHash, 7);
                LogPoint at = new LogPoint(number, 0);
                ByteBuffer page = ByteBuffer.allocate(RecordCodec.ALIGNMENT_BYTES);
                RecordCodec.encode(header, at, crcs, page);
                Files.write(TestDirectories.segment(directory, number), page.put(PAYLOAD).array());
                usage.setSizeBytes(number, page.capacity());
                fold.add(header, at);
            }
            fold.apply(new LogPoint(COUNT - 1, RecordCodec.ALIGNMENT_BYTES), List.of());
            index.flush();
        }
    }

    static void main(String[] arguments) {
        Path directory = Path.of(arguments[0]);
        Set<ShardId> hashed = ConcurrentHashMap.newKeySet();
        EngineListener listener =
                new EngineListener() {
                    @Override
                    public void onDurable(DurableChange change) {}

                    @Override
                    public void onCorrupt(ShardId shard, String detail) {
                        if (detail.contains("BLAKE3")) {
                            hashed.add(shard);
                        }
                    }
                };
        Duration often = Duration.ofMillis(20);
        var eager = new DiskMaintenanceConfig(50, 1, Duration.ofSeconds(1), 1L << 30, often, often);
        try (var _ =
                ShardEngine.open(
                        directory,
                        EngineConfig.of(1L << 40, eager),
                        listener,
                        InstantSource.system())) {
            await().atMost(Duration.ofMinutes(3)).until(() -> hashed.size() == COUNT);
        }
        try (ShardEngine engine = ShardEngine.open(directory, TestShards.CONFIG)) {
            assertThat(engine.damage().isPresent()).isFalse();
            for (int number = 0; number < COUNT; number += 5) {
                assertThat(TestShards.read(engine, number, 0, 1)).isEqualTo(PAYLOAD);
            }
            TestShards.put(engine, COUNT).join();
        }
    }
}
