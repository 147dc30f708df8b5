package io.cyxcloud.cli.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.cli.CyxCloud;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.shardstore.engine.ShardEngine;
import io.cyxcloud.shardstore.engine.api.EngineConfig;
import io.cyxcloud.shardstore.hash.Blake3;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class StoreCommandTest {
    private static final int COUNT = 12;

    @TempDir Path directory;
    private final StringWriter output = new StringWriter();

    private static ShardId shard(int number) {
        return new ShardId(new ChunkId(new StreamId(new UUID(3, 4)), number), 1);
    }

    private static byte[] bytes(int number) {
        byte[] bytes = new byte[5_000];
        java.util.Arrays.fill(bytes, (byte) number);
        return bytes;
    }

    @BeforeEach
    void store() {
        try (ShardEngine engine = ShardEngine.open(directory, EngineConfig.ofCapacity(1L << 40))) {
            for (int number = 0; number < COUNT; number++) {
                byte[] bytes = bytes(number);
                engine.put(shard(number), Unpooled.copiedBuffer(bytes), Blake3.hash(bytes)).join();
            }
            engine.delete(shard(3)).join();
            engine.delete(shard(4)).join();
            byte[] again = bytes(4);
            engine.put(shard(4), Unpooled.copiedBuffer(again), Blake3.hash(again)).join();
        }
    }

    private int run(String... arguments) {
        CommandLine line = CyxCloud.commandLineFor(arguments);
        line.setOut(new PrintWriter(output));
        line.setErr(new PrintWriter(output));
        return line.execute(arguments);
    }

    private Path segment() {
        return directory.resolve("segments").resolve("segment-0000000000.seg");
    }

    @Test
    void checkPassesOnIntactStore() {
        assertThat(run("store", "--check", directory.toString())).as(output.toString()).isZero();
        assertThat(output.toString()).isEqualTo(directory + " is intact" + System.lineSeparator());
    }

    @Test
    void checkDetectsCorruption() throws IOException {
        byte[] segment = Files.readAllBytes(segment());
        segment[8_192 + 3_000] ^= 1; // payload of shard 1
        segment[2 * 8_192 + 20] ^= 1; // header of shard 2
        Files.write(segment(), segment);

        assertThat(run("store", "--check", directory.toString())).isEqualTo(1);

        assertThat(output.toString())
                .contains(shard(1) + ": CORRUPT")
                .contains(shard(2) + ": indexed at 0:16384 but not in any segment")
                .contains("2 problems found");
    }

    @Test
    void checkDetectsMissingSegment() throws IOException {
        Files.delete(segment());

        assertThat(run("store", "--check", directory.toString())).isEqualTo(1);
        assertThat(output.toString()).contains("is beyond the end of the segments");
    }

    @Test
    void printsStatsAndDumpsShard() throws IOException {
        assertThat(run("store", directory.toString())).isZero();
        assertThat(output.toString())
                .contains("shards         " + (COUNT - 1))
                .contains("payload bytes  " + (COUNT - 1) * 5_000);

        Path file = directory.resolve("out");
        assertThat(run("store", directory + "", shard(7) + "", "--to", file + "")).isZero();
        assertThat(output.toString()).contains("location 0:57344").contains("verdict  intact");
        assertThat(Files.readAllBytes(file)).isEqualTo(bytes(7));

        assertThat(run("store", directory + "", shard(3) + "")).isEqualTo(1);
        assertThat(output.toString()).contains(shard(3) + " is not in " + directory);
    }

    @Test
    void rejectsDirectoryInUse() {
        try (ShardEngine engine = ShardEngine.open(directory, EngineConfig.ofCapacity(1L << 40))) {
            assertThat(run("store", "--check", directory.toString())).isEqualTo(1);
            assertThat(output.toString()).contains("is in use by another process");
            assertThat(engine.usedBytes()).isPositive();
        }
        assertThat(run("store", "--check", directory.resolve("nothing") + "")).isEqualTo(1);
        assertThat(output.toString()).contains("holds no segments");
    }
}
