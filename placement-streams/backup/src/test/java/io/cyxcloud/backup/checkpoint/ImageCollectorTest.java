package io.cyxcloud.backup.checkpoint;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.backup.checkpoint.ImageBatch.Task;
import io.cyxcloud.backup.checkpoint.ImageBatch.Written;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.core.CheckpointManifest;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.backup.format.core.StoreImage;
import io.cyxcloud.events.checkpoint.CheckpointEvent;
import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointStatus;
import io.cyxcloud.events.checkpoint.ImageCut;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.runtime.format.DataFormat;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three instances with two threads each. Instance 0 leads, and each owns two partitions. */
@Timeout(300)
class ImageCollectorTest {
    private static final LogId LOG = new LogId(0, "a");
    private static final int ROWS_PER_CHECKPOINT = 200;
    private static final Duration NEVER = Duration.ofDays(36_500);

    private final MemoryFiles files = new MemoryFiles();
    private final LogBackup backup = new LogBackup(files, LOG);
    private final VerifiedCheckpoints verified = new VerifiedCheckpoints(backup, backup, NEVER);
    private final List<BlockingQueue<CheckpointEvent>> inboxes = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile IntConsumer onRead = _ -> {};
    private long number;
    @TempDir private Path directory;

    @AfterEach
    void stop() {
        threads.shutdownNow();
        threads.close();
    }

    @Test
    void allThreadsOfAllOwnersWriteAtOnceAndTheLeaderReadsOnlyItsShare() throws Exception {
        Phaser all = new Phaser(6);
        onRead = _ -> all.arriveAndAwaitAdvance();
        for (ImageOwner owner : List.of(owner(1), owner(2))) {
            var _ =
                    threads.submit(() -> {
                        while (true) {
                            owner.poll();
                        }
                    });
        }
        var _ = checkpoint(NEVER);
        CheckpointManifest second = checkpoint(NEVER);

        assertThat(all.getPhase()).isEqualTo(2);
        assertThat(files.names.stream().filter(name -> name.endsWith("-copy.avro")))
                .hasSize(second.files().size() / 3);
    }

    @Test
    void theLeaderReplacesADeadAndAPausedOwnerWhoseLateFilesAreObsolete() throws Exception {
        ImageOwner paused = owner(1);
        CompletableFuture<Boolean> hasRead = new CompletableFuture<>();
        CompletableFuture<Boolean> wakesUp = new CompletableFuture<>();
        onRead =
                instance -> {
                    if (instance == 1) {
                        hasRead.complete(true);
                    }
                    (instance == 1 ? wakesUp : hasRead).join();
                };
        BlockingQueue<CheckpointEvent> inbox = inboxes.getFirst();
        Future<?> late =
                threads.submit(() -> {
                    while (!hasRead.isDone()) {
                        paused.poll();
                    }
                    return true;
                });
        List<String> before;
        try {
            var _ = checkpoint(Duration.ZERO);
            inboxes.remove(inbox); // A paused process receives nothing more.
            var _ = checkpoint(Duration.ZERO);
            var _ = checkpoint(Duration.ZERO);
            before = files.list("");
        } finally {
            wakesUp.complete(true);
        }
        var _ = late.get();

        assertThat(files.list(""))
                .filteredOn(name -> !before.contains(name))
                .isNotEmpty()
                .allMatch(new ObsoleteFiles(LOG, verified.kept().orElseThrow()));
    }

    @Test
    void aRequestThatWasWithdrawnOrHasLostItsParentWritesNothing() throws Exception {
        var _ = checkpoint(Duration.ZERO);
        ImageOwner informed = owner(1);
        ImageOwner behind = owner(2);
        var _ = checkpoint(Duration.ZERO);
        inboxes.getFirst().add(CheckpointStatus.NONE);
        long before = files.written.sum();

        informed.poll();
        backup.files().delete(backup.checkpoints().getLast());
        assertThatThrownBy(behind::poll).hasMessageContaining("checkpoint 1 is missing");
        behind.poll();
        assertThat(files.written.sum()).isEqualTo(before);
    }

    /** Afterwards, {@code files.names} has the reads of the leader's verification. */
    private CheckpointManifest checkpoint(Duration waitMin) throws Exception {
        CheckpointManifest parent = verified.newest().stream().findFirst().orElse(null);
        long cut = ++number * ROWS_PER_CHECKPOINT;
        String changelog = TruncatedTopics.changelog(AggregateKind.OBJECTS);
        List<Task> tasks =
                IntStream.range(0, 6)
                        .mapToObj(p ->
                                new Task(
                                        BaseImages.in(parent, "objects", p),
                                        new TopicPartition(changelog, p),
                                        cut))
                        .toList();
        var batch = new ImageBatch(backup, number, ImageWriter.Mode.SHARE, resources(0));
        var collector = new ImageCollector(batch, parent, () -> {});
        List<StoreImage> images = new ArrayList<>();
        for (Written one : collector.collect(tasks, ownedBy(0), this::channel, waitMin)) {
            List<Byte> rows = new ArrayList<>();
            backup.readRows(one.image(), (_, value) -> rows.add(value[0]));
            assertThat(rows).hasSize((int) cut).containsOnly((byte) images.size());
            assertThat(one.positions())
                    .extracting(row -> requireNonNull(row.value())[0])
                    .containsExactly(rows.getFirst());
            images.add(one.image());
        }
        var manifest =
                new CheckpointManifest(
                        DataFormat.LOG.version(),
                        number,
                        0,
                        number - 1,
                        0,
                        number,
                        images,
                        Map.of(),
                        Map.of(),
                        List.of(),
                        Map.of());
        files.names.clear();
        verified.trust(collector.verified());
        verified.verifyFiles(manifest, () -> {});
        verified.add(backup.add(manifest));
        verified.refresh(() -> {});
        return manifest;
    }

    private ImageOwner owner(int instance) {
        return new ImageOwner(
                channel(), _ -> backup, files, resources(instance), ownedBy(instance));
    }

    private static Predicate<ImageCut> ownedBy(int instance) {
        return cut -> cut.partition() % 3 == instance;
    }

    private ImageBatch.Resources resources(int instance) {
        return new ImageBatch.Resources(() -> reader(instance), directory, 2);
    }

    /** A changelog has a position at offset 0, and a new row at each further one. */
    private LogReader reader(int instance) {
        return new LogReader(
                new MockConsumer<byte[], byte[]>("none") {
                    @Override
                    public synchronized ConsumerRecords<byte[], byte[]> poll(Duration timeout) {
                        onRead.accept(instance);
                        TopicPartition log = assignment().iterator().next();
                        byte[] value = Arrays.copyOf(new byte[] {(byte) log.partition()}, 1_000);
                        for (long at = position(log);
                                at < position(log) + ROWS_PER_CHECKPOINT;
                                at++) {
                            byte[] key =
                                    ByteBuffer.allocate(9)
                                            .put((byte) (at == 0 ? 0 : 'o'))
                                            .putLong(at)
                                            .array();
                            addRecord(
                                    new ConsumerRecord<>(
                                            log.topic(), log.partition(), at, key, value));
                        }
                        return super.poll(timeout);
                    }
                });
    }

    private ImageChannel channel() {
        BlockingQueue<CheckpointEvent> inbox = new LinkedBlockingQueue<>();
        inboxes.add(inbox);
        return new ImageChannel() {
            @Override
            public void append(CheckpointEvent event) {
                inboxes.forEach(one -> one.add(event));
            }

            @Override
            public List<CheckpointEvent> poll() throws InterruptedException {
                List<CheckpointEvent> events = new ArrayList<>();
                Optional.ofNullable(inbox.poll(20, TimeUnit.MILLISECONDS)).ifPresent(events::add);
                inbox.drainTo(events);
                return events;
            }

            @Override
            public void close() {
                inboxes.remove(inbox);
            }
        };
    }
}
