package io.cyxcloud.placement.store.live;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.cyxcloud.events.log.KeyRange;
import io.cyxcloud.placement.store.BoundedRocksDb;
import io.cyxcloud.placement.store.LiveRows;
import io.cyxcloud.placement.store.RocksStore;
import io.cyxcloud.testkit.FileDamage;
import io.cyxcloud.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.errors.LockException;
import org.apache.kafka.streams.processor.TaskId;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Drives one store as Kafka Streams would, on real RocksDB files and a changelog in memory. */
@SuppressWarnings("NullAway.Init") // start() sets the fields
class LiveStoresTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final MemoryChangelog changelog = new MemoryChangelog();
    private final List<String> losses = new CopyOnWriteArrayList<>();
    private final List<Write> transaction = new ArrayList<>();
    @TempDir private Path directory;
    private Path stateDir;
    private StoreSettings settings;
    private LiveStores stores;
    private StoreSlot slot;
    private OpenStore store;
    private int crashCount;

    @BeforeEach
    void start() throws Exception {
        startInstance(directory.resolve("state"));
        open();
    }

    @AfterEach
    void stop() {
        slot.close(store);
        stores.close();
    }

    @Test
    void aScanReturnsThePositionBeforeItAndFailsIfItsRowsNeverCommit() throws Exception {
        put("a", "1");
        commit();
        long before = store.position().firstNeeded();
        put("b", "2");
        List<byte[]> keys = new ArrayList<>();
        LiveRows.Sink commitsAtTheLastRow =
                (key, _) -> {
                    keys.add(key);
                    if (keys.size() == 2) {
                        commit();
                    }
                };
        assertThat(store.scan(commitsAtTheLastRow)).isEqualTo(before);
        assertThat(keys).hasSize(2);

        put("c", "3");
        Thread.currentThread().interrupt(); // Ends the wait for a commit that never comes.
        assertThatThrownBy(() -> store.scan((_, _) -> {})).isInstanceOf(InterruptedException.class);
    }

    @Test
    void stateEqualsTheChangelogAfterAnySequenceOfFaults() throws Exception {
        Random random = new Random(Seeds.next());
        for (int step = 0; step < 120; step++) {
            for (int i = random.nextInt(5); i >= 0; i--) {
                put("k" + random.nextInt(30), random.nextInt(4) == 0 ? null : "v" + step);
            }
            switch (random.nextInt(12)) {
                case 0 -> abortDuringSnapshot();
                case 1 -> crash();
                case 2 -> commitDuringSnapshot();
                case 3 -> {
                    commit();
                    changelog.checkpoint(false);
                    changelog.truncate();
                }
                case 4 -> {
                    commit();
                    slot.close(store);
                    changelog.append("k" + random.nextInt(30), "by another owner " + step);
                    changelog.skip(1);
                    changelog.checkpoint(random.nextBoolean());
                    open();
                }
                default -> commit();
            }
            assertThat(rows()).as("step %d", step).isEqualTo(changelog.rows());
        }
        assertThat(losses).isEmpty();
    }

    @Test
    void aStoreIsOpenedAheadOfItsTaskAndClosedIfThatNeverStarts() throws Exception {
        write("a", "1");
        slot.close(store);
        stores.prepare("rows", new TaskId(0, 0));
        awaitCondition(() -> Files.exists(slot.directory().live().resolve("LOCK")));
        stores.stop();
        assertThat(slot.directory().live()).doesNotExist();

        stores.prepare("rows", new TaskId(0, 0));
        open();
        assertThat(rows()).isEqualTo(changelog.rows());
    }

    @Test
    void aThreadThatOutlivesItsInstanceLeavesTheStoreToTheNext() throws Exception {
        write("a", "1");
        slot.close(store);
        stores.close();
        stores.prepare("rows", new TaskId(0, 0));
        assertThat(slot.tryOpen("0_0", TIMEOUT)).isEmpty();

        startInstance(stateDir);
        open();
        assertThat(rows()).isEqualTo(changelog.rows());
    }

    @Test
    void aStandbyLeavesItsThreadToTheOtherTasksUntilItsStoreIsPrepared() {
        slot.close(store);
        TaskId task = new TaskId(0, 0);
        assertThatThrownBy(() -> stores.open("rows", task, true)).isInstanceOf(LockException.class);
        store =
                Awaitility.await()
                        .atMost(TIMEOUT)
                        .pollInSameThread()
                        .ignoreException(LockException.class)
                        .until(() -> stores.open("rows", task, true), _ -> true)
                        .store();
    }

    @Test
    void onlyTheTailIsRestoredAfterACrash() throws Exception {
        write("a", "1");
        assertThat(durable().snapshot()).isTrue();
        write("b", "2");
        put("c", "uncommitted");

        assertThat(crash()).isEqualTo(1);
        assertThat(rows()).isEqualTo(Map.of("a", "1", "b", "2"));
    }

    @Test
    void rowsOfAnAbortedTransactionReachNoSnapshotThroughALaterCommit() throws Exception {
        put("a", "aborted");
        transaction.clear();
        changelog.skip(2);
        write("b", "2");
        slot.close(store);
        open();

        assertThat(rows()).isEqualTo(Map.of("b", "2"));
    }

    @Test
    void truncationUpToTheEndDoesNotInvalidateACurrentStore() throws Exception {
        write("a", "1");
        slot.close(store);
        changelog.truncate();
        changelog.setDisksDown(true);
        open();

        assertThat(rows()).isEqualTo(Map.of("a", "1"));
    }

    @Test
    void aStoreOfAnotherFormatIsKeptUntilItCanBeRebuilt() throws Exception {
        for (String format : List.of("state-0", "state-999 added")) {
            write(format, "1");
            List<Path> old = closeWithFormat(format);
            assertThat(open()).as("restored records").isPositive();
            assertThat(old).noneMatch(Files::exists);

            old = closeWithFormat(format);
            changelog.checkpoint(false);
            changelog.truncate();
            changelog.setDisksDown(true);
            awaitCondition(() -> {
                assertThat(slot.tryOpen("0_0", Duration.ofMillis(10))).isEmpty();
                return stores.delay().filter(why -> why.contains("disks are down")).isPresent();
            });
            assertThat(old).isNotEmpty().allMatch(Files::exists);
            changelog.setDisksDown(false);
            open();
            assertThat(rows()).isEqualTo(changelog.rows());
            assertThat(old).noneMatch(Files::exists);
        }
        assertThat(losses).isEmpty();
    }

    /** Returns the files of the snapshot. */
    private List<Path> closeWithFormat(String format) throws IOException {
        slot.close(store);
        String name = slot.directory().snapshot().orElseThrow().directory();
        Path root = slot.directory().root();
        Files.writeString(root.resolve("SNAPSHOT"), Snapshot.withChecksum(format + " " + name));
        return StoreDirectory.list(root.resolve(name));
    }

    @Test
    void aTruncatedChangelogWaitsForAnIntactCheckpoint() throws Exception {
        slot.close(store);
        changelog.append("a", "1");
        changelog.checkpoint(false);
        changelog.truncate();
        changelog.append("b", "2");
        changelog.checkpoint(true);
        changelog.setDisksDown(true);
        awaitCondition(() -> {
            assertThat(slot.tryOpen("0_0", Duration.ofMillis(10))).isEmpty();
            return stores.delay().isPresent();
        });
        assertThat(stores.delay().orElseThrow()).contains("rows-0", "truncated", "disks are down");
        var retry = background(() -> slot.tryOpen("0_0", Duration.ofDays(1)).isEmpty());
        assertThat(retry.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(stores.delay()).as("a retry does not wait for the preparation").isPresent();

        changelog.setDisksDown(false);
        assertThat(open()).isEqualTo(1);
        assertThat(rows()).isEqualTo(Map.of("a", "1", "b", "2"));
        assertThat(stores.delay()).isEmpty();
    }

    @Test
    void aCheckpointIsPreferredToALongChangelogButNotRequired() throws Exception {
        slot.close(store);
        changelog.append("a", "1");
        changelog.skip(StorePreparation.SKIPPED_RECORDS_MIN);
        changelog.checkpoint(false);
        assertThat(open()).isZero();

        slot.close(store);
        stores.deleteAll();
        changelog.setDisksDown(true);
        assertThat(open()).isEqualTo(1);
        assertThat(rows()).isEqualTo(Map.of("a", "1"));
    }

    @Test
    void aSnapshotAheadOfItsChangelogIsReportedAndDiscarded() throws Exception {
        for (int regrowth : new int[] {0, 5}) {
            write("a", "1");
            long kept = changelog.end();
            write("lost", "2");
            slot.close(store);
            changelog.loseTail(kept);
            for (int i = 0; i < regrowth; i++) {
                changelog.append("other", "3");
            }
            open();

            assertThat(rows()).isEqualTo(changelog.rows()).doesNotContainKey("lost");
            assertThat(losses).singleElement().asString().contains("no longer has the records");
            losses.clear();
        }
    }

    @Test
    void theOldEndOffsetOfADeposedLeaderIsNotALoss() throws Exception {
        changelog.deposeLeader();
        write("a", "1");
        slot.close(store);

        assertThat(open()).isZero();
        assertThat(losses).isEmpty();
    }

    @Test
    void aSnapshotOfAnotherLogIsDiscarded() throws Exception {
        write("old", "1");
        write("same", "2");
        slot.close(store);
        changelog.recreate();
        changelog.skip(2);
        changelog.append("same", "2");
        changelog.skip(1);
        open();

        assertThat(rows()).isEqualTo(Map.of("same", "2"));
        assertThat(losses).isEmpty();
    }

    @Test
    void aDamagedSnapshotIsReplaced() throws Exception {
        Random random = new Random(Seeds.next());
        for (FileDamage damage : FileDamage.values()) {
            for (String name : List.of("SNAPSHOT", "CURRENT", "MANIFEST", "OPTIONS", ".sst", "")) {
                write(damage + name, "value");
                slot.close(store);
                for (Path file : files()) {
                    if (file.getFileName().toString().contains(name)) {
                        damage.apply(file, random);
                    }
                }
                open();
                if (catchThrowable(this::rows) instanceof RocksStore.Failure) {
                    slot.close(store);
                    open();
                }
                assertThat(rows()).as("%s %s", damage, name).isEqualTo(changelog.rows());
            }
        }
        assertThat(losses).isEmpty();
    }

    @Test
    void aManifestWithoutItsLastByteIsNotTakenForAnEarlierState() throws Exception {
        write("a", "1");
        slot.close(store);
        for (Path file : files()) {
            if (file.getFileName().toString().startsWith("MANIFEST")) {
                Files.write(
                        file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) - 1));
            }
        }
        open();
        assertThat(rows()).isEqualTo(Map.of("a", "1"));
    }

    @Test
    void damageThatOnlyAReadFindsDiscardsTheSnapshot() throws Exception {
        write("a", "intact value");
        slot.close(store);
        for (Path file : filesContaining("intact value")) {
            String content = Files.readString(file, ISO_8859_1);
            Files.writeString(file, content.replace("intact value", "broken value"), ISO_8859_1);
        }
        open();
        assertThatThrownBy(this::rows).isInstanceOf(RocksStore.Failure.class);
        assertThatThrownBy(stores::onPoll).hasMessageContaining("rows-0 is damaged");

        slot.close(store);
        open();
        assertThat(rows()).isEqualTo(Map.of("a", "intact value"));
    }

    @Test
    void aFailedRestoreFailsTheStreamThreadInsteadOfTheStateUpdater() throws Exception {
        write("a", "1");
        var cause = new IllegalStateException("a failure that the test injects");

        store.restoring(() -> {
            throw cause;
        });
        store.restoring(() -> {
            throw new AssertionError("the restore continued after a gap");
        });

        assertThatThrownBy(stores::onPoll).hasCause(cause);
        slot.close(store);
        open();
        stores.onPoll();
        assertThat(rows()).isEqualTo(Map.of("a", "1"));
    }

    @Test
    void purgeWaitsForAStandbyAndLeavesNoDeletedRowInAnyFile() throws Exception {
        write("a", "secret one");
        write("b", "secret two");
        write("c", "neighbour");
        assertThat(durable().snapshot()).isTrue();
        Path abandoned = stateDir.resolve("stores/rows-1/snapshot-left/1.sst");
        Files.createDirectories(abandoned.getParent());
        Files.writeString(abandoned, "secret three");
        stores.start();
        assertThat(filesContaining("secret")).hasSize(3);
        changelog.append("a", null);
        changelog.append("b", "replaced");
        changelog.skip(1);

        var purge =
                background(() -> {
                    stores.purge();
                    return true;
                });
        restore();
        purge.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);

        assertThat(filesContaining("secret")).isEmpty();
        assertThat(crash()).isZero();
        assertThat(rows()).isEqualTo(Map.of("b", "replaced", "c", "neighbour"));
    }

    private void startInstance(Path state) {
        stateDir = state;
        settings =
                new StoreSettings(
                        state,
                        "application",
                        _ -> "changelog",
                        Set.of(),
                        BoundedRocksDb.BUDGET_BYTES_MIN,
                        Duration.ofDays(1));
        stores = new LiveStores(settings, changelog, changelog, losses::add, () -> true);
        slot = stores.slot("rows", 0);
    }

    /** Opens and restores the store, and returns the number of records restored. */
    private int open() {
        // An attempt fails if it finds the snapshot damaged, or an earlier preparation running.
        awaitCondition(() -> slot.tryOpen("0_0", TIMEOUT).isPresent());
        store = durable().store();
        return restore();
    }

    private int restore() {
        var _ = store.beginRestore();
        var records = changelog.from(store.position().firstNeeded());
        store.onFetched(records.isEmpty() ? -1 : records.getLast().offset(), changelog.end());
        store.restore(records);
        assertThat(store.position().next()).isEqualTo(changelog.end());
        return records.size();
    }

    /** Continues on a copy of the snapshots and the live files, without closing the store first. */
    private int crash() throws Exception {
        changelog.skip(transaction.size() + 1L);
        transaction.clear();
        Path copy = directory.resolve("crashed-" + crashCount++);
        for (Path file : files()) {
            Path target = copy.resolve(stateDir.relativize(file));
            Files.createDirectories(target.getParent());
            try {
                Files.copy(file, target);
            } catch (NoSuchFileException e) {
                assertThat(file.getParent()).as("RocksDB may compact").hasFileName("live");
            }
        }
        stop();
        startInstance(copy);
        return open();
    }

    private void commitDuringSnapshot() throws Exception {
        var snapshot = beginSnapshot();
        commit();
        assertThat(snapshot.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isNotNull();
    }

    private void abortDuringSnapshot() throws Exception {
        var snapshot = beginSnapshot();
        changelog.skip(transaction.size() + 1L);
        transaction.clear();
        slot.close(store);
        assertThat(snapshot.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isFalse();
        open();
    }

    /** Returns once a snapshot holds the rows of the open transaction. */
    private FutureTask<Boolean> beginSnapshot() throws Exception {
        FutureTask<Boolean> snapshot = new FutureTask<>(durable()::snapshot);
        Thread thread = Thread.ofPlatform().start(snapshot);
        awaitCondition(() -> snapshot.isDone() || thread.getState() == Thread.State.TIMED_WAITING);
        return snapshot;
    }

    private void write(String key, @Nullable String value) {
        put(key, value);
        commit();
    }

    private void put(String key, @Nullable String value) {
        store.put(key.getBytes(UTF_8), value == null ? null : value.getBytes(UTF_8));
        transaction.add(new Write(key, value));
    }

    private void commit() {
        List<ConsumerRecord<byte[], byte[]>> records =
                transaction.stream().map(one -> changelog.append(one.key, one.value)).toList();
        changelog.skip(1);
        var last = records.getLast();
        store.onCommitted(
                records.size(),
                last.offset(),
                ChangelogPosition.checksum(last.key(), last.value()));
        transaction.clear();
    }

    private DurableStore durable() {
        return Objects.requireNonNull(slot.current());
    }

    private Map<String, String> rows() {
        Map<String, String> rows = new TreeMap<>();
        Bytes last = Bytes.wrap(new byte[] {(byte) 0xFF});
        try (var all = store.rows().range(Bytes.wrap(new byte[0]), last, false)) {
            all.forEachRemaining(row ->
                    rows.put(new String(row.key.get(), UTF_8), new String(row.value, UTF_8)));
        }
        return rows;
    }

    private List<Path> files() throws IOException {
        List<Path> files = new ArrayList<>();
        collectFiles(stateDir, files);
        return files;
    }

    /** Unlike {@link Files#walk}, tolerates a file that RocksDB deletes meanwhile. */
    private static void collectFiles(Path path, List<Path> files) throws IOException {
        if (Files.isDirectory(path)) {
            for (Path entry : StoreDirectory.list(path)) {
                collectFiles(entry, files);
            }
        } else {
            files.add(path);
        }
    }

    private List<Path> filesContaining(String text) throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path file : files()) {
            if (Files.readString(file, ISO_8859_1).contains(text)) {
                found.add(file);
            }
        }
        return found;
    }

    private static FutureTask<Boolean> background(Callable<Boolean> work) {
        FutureTask<Boolean> task = new FutureTask<>(work);
        Thread.ofPlatform().daemon().start(task);
        return task;
    }

    private static void awaitCondition(Callable<Boolean> condition) {
        Awaitility.await()
                .pollInSameThread()
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .until(condition);
    }

    private record Write(String key, @Nullable String value) {}

    @Test
    void aPurgeAfterACrashRewritesOnlyTheFilesAroundTheDeletedRow() throws Exception {
        Random random = new Random(Seeds.next());
        for (int index = 0; index < 4_000; index++) {
            byte[] value = new byte[10_000];
            random.nextBytes(value);
            store.rows().put(("k" + index).getBytes(UTF_8), value);
        }
        byte[] secret = new byte[24];
        random.nextBytes(secret);
        String text = Base64.getEncoder().encodeToString(secret);
        write("k2-purged", text);
        store.rows().compact(List.of(new KeyRange("00", "ff")));
        write("k2-purged", null);
        assertThat(durable().snapshot()).isTrue();
        assertThat(crash()).isZero();
        String needle = text.substring(8, 24);
        assertThat(filesContaining(needle)).isNotEmpty();
        Set<Path> before = store.rows().tableFiles();

        DurableStore.Compactor afterSnapshot =
                compaction -> {
                    assertThatCode(durable()::snapshot).doesNotThrowAnyException();
                    compaction.run();
                };
        assertThat(durable().compact(changelog, afterSnapshot)).isTrue();

        assertThat(filesContaining(needle)).isEmpty();
        assertThat(before)
                .hasSizeGreaterThan(4)
                .filteredOn(Files::notExists)
                .hasSizeLessThanOrEqualTo(2);
        assertThat(slot.directory().snapshot().orElseThrow().unerased()).isEmpty();
    }

    @Test
    void writesDuringALongCompactionLeaveNoTailToRestore() throws Exception {
        var context =
                new StoreContext(settings, changelog, changelog, losses::add, new Semaphore(1));
        Runnable compaction =
                () -> {
                    write("a", "x".repeat((int) StoreSchedule.SNAPSHOT_GROWTH_BYTES));
                    awaitCondition(() -> !durable().isAheadOfSnapshot());
                };
        new StoreMaintenance(List.of(slot), context, () -> true)
                .snapshotDuring(compaction, Duration.ofMillis(50));

        assertThat(crash()).isZero();
    }
}
