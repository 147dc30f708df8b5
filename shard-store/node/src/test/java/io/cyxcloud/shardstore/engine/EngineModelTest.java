package io.cyxcloud.shardstore.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.log.DiskSegmentFiles;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import io.cyxcloud.shardstore.engine.log.RecordHeader;
import io.cyxcloud.shardstore.engine.log.SegmentFiles;
import io.cyxcloud.shardstore.engine.log.SegmentScan;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs random operations, corruption and crashes on a real directory and checks the result against
 * a model. Use {@code -Dseed=N} to replay one seed.
 *
 * <p>A process kill is simulated by copying the directory of an open engine. A power cut
 * additionally truncates or partially zeroes the unacknowledged bytes.
 */
final class EngineModelTest {
    private static final int STEPS = 120;
    private static final int SHARDS = 40;

    @TempDir Path temp;

    private final Set<Integer> stored = new HashSet<>();
    // Shards that were corrupted, or unacknowledged at a power cut. Reads may fail but must never
    // return wrong bytes.
    private final Set<Integer> uncertain = new HashSet<>();
    private Random random = new Random(0);
    private Path directory = Path.of("");
    private int copies;

    @SuppressWarnings("NullAway.Init")
    private ShardEngine engine;

    @RepeatedTest(1)
    void matchesModel() throws Exception {
        long seed = Seeds.next();
        random = new Random(seed);
        directory = temp.resolve("0");
        engine = open();
        try {
            for (int step = 0; step < STEPS; step++) {
                step();
            }
            checkAll();
        } catch (Throwable e) {
            throw new AssertionError("-Dseed=" + seed, e);
        } finally {
            engine.close();
        }
    }

    private void step() throws IOException {
        int dice = random.nextInt(100);
        if (dice < 30) {
            put();
        } else if (dice < 40) {
            putMany();
        } else if (dice < 50) {
            delete();
        } else if (dice < 68) {
            check(random.nextInt(SHARDS));
        } else if (dice < 80) {
            flipBit();
        } else if (dice < 83) {
            reopen();
        } else if (dice < 88) {
            loseIndex();
        } else if (dice < 93) {
            kill();
        } else {
            cutPower();
        }
    }

    private void put() {
        int number = random.nextInt(SHARDS);
        byte[] bytes = TestShards.bytes(number);
        CompletableFuture<Void> done =
                bytes.length > 0 && random.nextBoolean()
                        ? TestShards.finish(
                                engine.upload(TestShards.id(number), TestShards.SIZE_BYTES_MAX),
                                bytes,
                                0)
                        : TestShards.put(engine, number);
        assertThat(TestShards.outcome(done)).isEmpty();
        stored.add(number);
        uncertain.remove(number);
        check(number);
    }

    private void putMany() {
        List<CompletableFuture<Void>> all = new ArrayList<>();
        int first = random.nextInt(SHARDS);
        for (int i = 0; i < 6; i++) {
            int number = (first + i / 2) % SHARDS; // Put each shard twice, concurrently.
            all.add(TestShards.put(engine, number));
            stored.add(number);
            uncertain.remove(number);
        }
        all.forEach(done -> assertThat(TestShards.outcome(done)).isEmpty());
    }

    private void delete() {
        int number = random.nextInt(SHARDS);
        assertThat(TestShards.outcome(engine.delete(TestShards.id(number)))).isEmpty();
        stored.remove(number);
        assertThat(failure(number)).isEqualTo(ShardFailure.NOT_FOUND);
    }

    private void reopen() throws IOException {
        engine.close();
        engine = open();
        checkAll();
    }

    private void loseIndex() throws IOException {
        engine.close();
        if (random.nextBoolean()) {
            TestDirectories.delete(directory.resolve("index"));
        } else {
            Files.writeString(
                    directory.resolve("index").resolve("CURRENT"),
                    "nonsense",
                    StandardOpenOption.TRUNCATE_EXISTING);
        }
        engine = open();
        checkAll();
    }

    private void kill() throws IOException {
        Path copy = copyDirectory();
        engine.close();
        directory = copy;
        engine = open();
        checkAll();
    }

    /**
     * Simulates a power cut. Operations after the {@code before} snapshot count as unacknowledged.
     */
    private void cutPower() throws IOException {
        Path before = copyDirectory();
        Set<Integer> touched = new HashSet<>();
        List<CompletableFuture<Void>> all = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            int number = random.nextInt(SHARDS);
            touched.add(number);
            all.add(
                    random.nextBoolean()
                            ? TestShards.put(engine, number)
                            : engine.delete(TestShards.id(number)));
        }
        all.forEach(done -> assertThat(TestShards.outcome(done)).isEmpty());
        engine.close();
        tear(before);
        directory = before;
        engine = open();
        uncertain.addAll(touched);
        checkAll();
    }

    /**
     * Copies a random part of the log written after the {@code before} snapshot into that snapshot.
     */
    private void tear(Path before) throws IOException {
        List<Path> now = TestDirectories.segments(directory);
        int retained = TestDirectories.segments(before).size();
        long durable = Files.size(TestDirectories.segment(before, retained - 1L));
        int last = retained - 1 + random.nextInt(now.size() - retained + 1);
        for (int segment = retained - 1; segment <= last; segment++) {
            Path target = TestDirectories.segment(before, segment);
            Files.deleteIfExists(target);
            Files.copy(TestDirectories.segment(directory, segment), target);
        }
        Path torn = TestDirectories.segment(before, last);
        long from = last == retained - 1 ? durable : 0;
        long size = Files.size(torn);
        if (size > from && random.nextBoolean()) {
            TestDirectories.truncate(torn, from + random.nextLong(size - from));
        } else if (size > from) {
            long at = from + random.nextLong(size - from);
            TestDirectories.zero(torn, at, random.nextInt((int) (size - at)) + 1);
        }
    }

    /**
     * Flips one bit. Half of the flips target the header, since uniform flips would nearly always
     * hit the payload.
     */
    private void flipBit() throws IOException {
        List<Path> segments = TestDirectories.segments(directory);
        int segment = random.nextInt(segments.size());
        long size = Files.size(segments.get(segment));
        List<StoredRecord> records = new ArrayList<>();
        try (SegmentFiles reading = new DiskSegmentFiles(directory.resolve("segments"), true)) {
            var _ =
                    new SegmentScan(reading)
                            .scan(
                                    new LogPoint(segment, 0),
                                    size,
                                    (header, at) -> records.add(new StoredRecord(header, at)));
        }
        if (records.isEmpty()) {
            return;
        }
        StoredRecord hit = records.get(random.nextInt(records.size()));
        int reach = random.nextBoolean() ? hit.header.payloadOffset() : hit.sizeBytes();
        long index = hit.at.offset() + random.nextInt(reach);
        // A corrupt tombstone may resurrect its shard.
        for (int number = 0; number < SHARDS; number++) {
            if (TestShards.id(number).equals(hit.header.shard())) {
                uncertain.add(number);
            }
        }
        TestDirectories.flipBit(segments.get(segment), index, random.nextInt(8));
    }

    private record StoredRecord(RecordHeader header, LogPoint at) {
        int sizeBytes() {
            return header.payloadOffset() + header.sizeBytes();
        }
    }

    private void checkAll() {
        for (int number = 0; number < SHARDS; number++) {
            check(number);
        }
        Set<ShardId> known = new HashSet<>();
        engine.forEach((id, stat) -> known.add(id));
        for (int number : stored) {
            if (!uncertain.contains(number)) {
                assertThat(known).contains(TestShards.id(number));
            }
        }
    }

    private void check(int number) {
        byte[] expected = TestShards.bytes(number);
        int offset = random.nextInt(expected.length + 1);
        int length = random.nextInt(expected.length - offset + 1);
        boolean certain = !uncertain.contains(number);
        try {
            assertThat(TestShards.read(engine, number, offset, length))
                    .as("shard %d", number)
                    .isEqualTo(Arrays.copyOfRange(expected, offset, offset + length));
            assertThat(stored.contains(number) || !certain)
                    .as("deleted shard %d reappeared", number)
                    .isTrue();
        } catch (ShardException e) {
            ShardFailure failure = e.failure();
            if (certain) {
                assertThat(stored).as("shard %d: %s", number, e).doesNotContain(number);
                assertThat(failure).isEqualTo(ShardFailure.NOT_FOUND);
            } else {
                assertThat(failure).isIn(ShardFailure.NOT_FOUND, ShardFailure.CORRUPT);
            }
        }
    }

    private ShardFailure failure(int number) {
        try {
            var _ = TestShards.read(engine, number, 0, 0);
            throw new AssertionError("shard " + number + " still exists");
        } catch (ShardException e) {
            return e.failure();
        }
    }

    private Path copyDirectory() throws IOException {
        return TestDirectories.copy(directory, temp.resolve(String.valueOf(++copies)));
    }

    private ShardEngine open() {
        return ShardEngine.open(directory, TestShards.CONFIG);
    }
}
