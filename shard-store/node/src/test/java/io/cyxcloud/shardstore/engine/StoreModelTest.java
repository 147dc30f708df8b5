package io.cyxcloud.shardstore.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.cyxcloud.shardstore.engine.api.SpacePressure;
import io.cyxcloud.shardstore.engine.log.IndexEntry;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import io.cyxcloud.shardstore.engine.log.PendingRecord;
import io.cyxcloud.shardstore.engine.log.RecordHeader;
import io.cyxcloud.shardstore.engine.log.SegmentScan;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.testkit.Repetitions;
import io.cyxcloud.testkit.Seeds;
import io.netty.util.ResourceLeakDetector;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * Checks the engine's components against a model under random puts, uploads, deletes, reads,
 * compactions, scrubs, crashes, mid-step power cuts, lost indexes, write failures, full disks and
 * bit flips. Use {@code -Dseed=N} to replay one seed and {@code -Dseeds=N -Dseconds=S} to run more.
 */
final class StoreModelTest {
    private static final int SEEDS = Repetitions.of("seeds", 300, 3_000);
    private static final int STEPS = 120;
    private static final int UPLOADS_MAX = 4;
    private static final int WORKERS = Math.min(4, Runtime.getRuntime().availableProcessors());
    private static final long NANOS_MAX = Long.getLong("seconds", 45) * 1_000_000_000L;
    private static final int NUMBERS = SimulatedStore.NUMBERS;

    private final Set<Integer> stored = new HashSet<>();
    // Shards whose operation failed or was interrupted by a power cut. Their state is unknown until
    // read.
    private final Set<Integer> indeterminate = new HashSet<>();
    // Shards with a flipped bit in a record. Until the next put, reads may fail but must not return
    // wrong bytes.
    private final Set<Integer> damaged = new HashSet<>();
    private final Set<LogPoint> flipped = new HashSet<>();
    private final List<SimulatedStore.Upload> uploads = new ArrayList<>();
    private Random random = new Random(0);
    private SimulatedStore store = new SimulatedStore();
    private final List<String> history = new ArrayList<>();

    private static ResourceLeakDetector.Level leaks = ResourceLeakDetector.getLevel();

    /** Simulated crashes log errors and leak buffers, so both kinds of report are disabled. */
    @BeforeAll
    static void disableLoggingAndLeakDetection() {
        log().setLevel(Level.OFF);
        leaks = ResourceLeakDetector.getLevel();
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
    }

    @AfterAll
    static void restoreLoggingAndLeakDetection() {
        log().setLevel(null);
        ResourceLeakDetector.setLevel(leaks);
    }

    private static Logger log() {
        return (Logger) LoggerFactory.getLogger(StoreModelTest.class.getPackageName());
    }

    /** Each worker has its own store and model and runs a seed from start to finish. */
    @Test
    void matchesModel() throws InterruptedException {
        long first = Seeds.next();
        int count = Seeds.replaying() ? 1 : SEEDS;
        long start = System.nanoTime();
        AtomicInteger next = new AtomicInteger();
        AtomicInteger done = new AtomicInteger();
        AtomicLong cpuNanos = new AtomicLong();
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        List<Thread> workers = new ArrayList<>();
        for (int worker = 0; worker < Math.min(WORKERS, count); worker++) {
            Runnable work =
                    () -> {
                        StoreModelTest model = new StoreModelTest();
                        try {
                            int number = next.getAndIncrement();
                            while (number < count
                                    && failure.get() == null
                                    && System.nanoTime() - start < NANOS_MAX) {
                                model.run(first + number);
                                done.incrementAndGet();
                                number = next.getAndIncrement();
                            }
                        } catch (Throwable e) {
                            failure.compareAndSet(null, e);
                        }
                        cpuNanos.addAndGet(
                                ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime());
                    };
            workers.add(Thread.ofPlatform().name("model-" + worker).start(work));
        }
        for (Thread worker : workers) {
            worker.join();
        }
        System.out.printf(
                "StoreModelTest: %d seeds from -Dseed=%d, %.1f s, %.1f CPU ms per seed%n",
                done.get(),
                first,
                (System.nanoTime() - start) / 1e9,
                cpuNanos.get() / 1e6 / Math.max(1, done.get()));
        if (failure.get() instanceof Error e) {
            throw e;
        }
        assertThat(failure.get()).isNull();
        assertThat(done).hasPositiveValue();
    }

    private void run(long seed) throws IOException {
        random = new Random(seed);
        store = new SimulatedStore();
        List.of(stored, indeterminate, damaged).forEach(Set::clear);
        flipped.clear();
        uploads.clear();
        history.clear();
        try {
            store.open();
            for (int step = 0; step < STEPS; step++) {
                step();
            }
            restart();
            checkAll();
        } catch (Throwable e) {
            throw new AssertionError("-Dseed=" + seed + "\n" + String.join("\n", history), e);
        }
    }

    private void step() throws IOException {
        boolean cut = random.nextInt(12) == 0;
        if (cut) {
            store.faults.schedulePowerCut(1 + random.nextInt(8), random.nextBoolean());
        }
        try {
            runRandomAction();
            store.faults.reset();
        } catch (PowerCut e) {
            store.faults.reset();
            powerCut();
        }
    }

    private void runRandomAction() throws IOException {
        int dice = random.nextInt(100);
        if (dice < 20) {
            stepUploads();
        } else if (dice < 40) {
            commit(1 + random.nextInt(4), 70);
        } else if (dice < 55) {
            commit(1 + random.nextInt(6), 20);
        } else if (dice < 70) {
            recordStep("compact");
            var _ =
                    store.compactor.step(
                            random.nextBoolean() ? SpacePressure.LOW : SpacePressure.NONE,
                            bytes -> random.nextInt(8) > 0);
            store.checkUsage();
        } else if (dice < 74) {
            recordStep("scrub");
            var _ = store.scrubber.step(random.nextInt(50_000));
        } else if (dice < 78) {
            flipBit();
        } else if (dice < 81) {
            recordStep("lose index");
            store.index.lose();
            reopen();
        } else if (dice < 84) {
            restart();
        } else if (dice < 87) {
            powerCut();
        } else if (dice < 91) {
            failingWrite();
        } else if (dice < 94) {
            fullDisk();
        } else if (dice < 97) {
            store.index.markPublished(store.log.end());
        } else {
            checkAll();
        }
    }

    private void commit(int count, int putPercent) {
        List<Runnable> completions = new ArrayList<>();
        List<PendingRecord> batch = new ArrayList<>();
        Set<Integer> numbers = new HashSet<>();
        for (int i = 0; i < count; i++) {
            int number = random.nextInt(NUMBERS);
            if (!numbers.add(number)) {
                continue;
            }
            boolean put = random.nextInt(100) < putPercent;
            recordStep((put ? "put " : "delete ") + number);
            boolean wasStored = stored.contains(number) && !indeterminate.contains(number);
            boolean wasAbsent = !stored.contains(number) && !indeterminate.contains(number);
            if (!(put ? wasStored : wasAbsent)) {
                indeterminate.add(number);
            }
            CompletableFuture<Void> done = new CompletableFuture<>();
            if (put) {
                batch.add(store.put(number, done));
            } else {
                batch.add(store.delete(number, done));
            }
            completions.add(() -> applyOutcome(number, put, done));
        }
        store.log.commit(batch);
        completions.forEach(Runnable::run);
    }

    /**
     * Starts, continues, aborts or finishes streamed shards, which stay open across other steps.
     */
    private void stepUploads() {
        for (int steps = 1 + random.nextInt(3); steps > 0; steps--) {
            int dice = random.nextInt(10);
            if (uploads.isEmpty() || (dice < 4 && uploads.size() < UPLOADS_MAX)) {
                startUpload(1 + random.nextInt(NUMBERS - 1), random.nextInt(3) * 7_000);
                continue;
            }
            SimulatedStore.Upload upload = uploads.get(random.nextInt(uploads.size()));
            if (dice == 4) {
                recordStep("abort upload of " + upload.number);
                uploads.remove(upload);
                store.log.abort(upload.reservation);
            } else if (dice == 5 && !upload.isWritten()) {
                recordStep("piece of " + upload.number);
                upload.writePiece();
            } else if (dice < 8) {
                finishUploads(List.of(upload));
            } else {
                Set<Integer> numbers = new HashSet<>();
                Collections.shuffle(uploads, random);
                finishUploads(uploads.stream().filter(one -> numbers.add(one.number)).toList());
            }
        }
        for (SimulatedStore.Upload upload : uploads) {
            if (upload.reservation.failure() == null) {
                assertThat(store.log.end()).isLessThanOrEqualTo(upload.reservation.position());
            }
        }
    }

    private SimulatedStore.Upload startUpload(int number, int spareBytes) {
        recordStep("start upload of " + number + " with " + spareBytes + " spare bytes");
        SimulatedStore.Upload upload = store.new Upload(number, spareBytes);
        uploads.add(upload);
        upload.writePiece();
        return upload;
    }

    private void finishUploads(List<SimulatedStore.Upload> group) {
        List<Runnable> completions = new ArrayList<>();
        List<PendingRecord> batch = new ArrayList<>();
        for (SimulatedStore.Upload upload : group) {
            recordStep("finish upload of " + upload.number);
            uploads.remove(upload);
            CompletableFuture<Void> done = new CompletableFuture<>();
            batch.add(upload.finish(done));
            if (!stored.contains(upload.number)) {
                indeterminate.add(upload.number);
            }
            completions.add(() -> applyUploadOutcome(upload, done));
        }
        store.log.commit(batch);
        completions.forEach(Runnable::run);
    }

    private void applyUploadOutcome(SimulatedStore.Upload upload, CompletableFuture<Void> done) {
        int number = upload.number;
        if (done.isCompletedExceptionally()
                && ShardException.of(done.exceptionNow()).failure() == ShardFailure.BUSY) {
            recordStep("  overtaken");
            LogPoint latest =
                    store.index
                            .find(SimulatedStore.id(number))
                            .map(IndexEntry::position)
                            .or(() -> store.index.tombstone(SimulatedStore.id(number)))
                            .orElseThrow();
            assertThat(latest).isGreaterThan(upload.reservation.position());
            indeterminate.remove(number);
            check(number);
        } else {
            applyOutcome(number, true, done);
        }
    }

    private void applyOutcome(int number, boolean put, CompletableFuture<Void> done) {
        assertThat(done).isDone();
        if (done.isCompletedExceptionally()) {
            ShardFailure failure = ShardException.of(done.exceptionNow()).failure();
            recordStep("  " + number + " " + failure);
            assertThat(failure).isIn(ShardFailure.UNAVAILABLE, ShardFailure.DISK_FULL);
            resolve(number);
            return;
        }
        indeterminate.remove(number);
        if (put) {
            stored.add(number);
            damaged.remove(number);
        } else {
            stored.remove(number);
        }
        check(number);
    }

    private void failingWrite() {
        recordStep("failing write");
        store.faults.scheduleFailure(1 + random.nextInt(4), "Input/output error");
        if (random.nextBoolean()) {
            stepUploads();
        } else {
            commit(1 + random.nextInt(3), 60);
        }
        store.faults.reset();
    }

    private void fullDisk() throws IOException {
        recordStep("full disk");
        long before = store.files.freeBytes;
        long used = before - store.files.freeBytes();
        long limit = SimulatedStore.CONFIG.freeBytesMin();
        store.files.freeBytes =
                used
                        + (random.nextBoolean()
                                ? limit + random.nextInt(9000)
                                : random.nextLong(limit));
        store.files.punchesHoles = random.nextInt(4) > 0;
        try {
            if (random.nextBoolean()) {
                stepUploads();
            }
            commit(1 + random.nextInt(3), 60);
            for (int step = 0; step < 2; step++) { // The first step may only seal the open segment.
                var _ = store.compactor.step(SpacePressure.FULL, bytes -> random.nextInt(8) > 0);
            }
            store.checkUsage();
        } finally {
            store.files.freeBytes = before;
        }
    }

    private void restart() throws IOException {
        recordStep("restart");
        store.index.flush();
        store.log.close();
        reopen();
    }

    private void powerCut() throws IOException {
        SimulatedFiles.UnsyncedPages[] fates = SimulatedFiles.UnsyncedPages.values();
        SimulatedFiles.UnsyncedPages fate = fates[random.nextInt(fates.length)];
        recordStep("power cut, unsynced " + fate);
        store.files.powerOn(fate, random);
        store.index.powerOn(random);
        reopen();
    }

    private void reopen() throws IOException {
        uploads.clear();
        store.open();
        Set.copyOf(indeterminate).forEach(this::resolve);
        checkAll();
    }

    /** Reads an indeterminate shard and fixes its state in the model. */
    private void resolve(int number) {
        if (indeterminate.remove(number) && !damaged.contains(number)) {
            Optional<ShardFailure> failure = SimulatedStore.failure(() -> store.read(number));
            if (failure.isEmpty()) {
                stored.add(number);
            } else {
                assertThat(failure).contains(ShardFailure.NOT_FOUND);
                stored.remove(number);
            }
        }
    }

    private void flipBit() throws IOException {
        record Hit(RecordHeader header, LogPoint at) {}
        List<Hit> places = new ArrayList<>();
        for (var segment : store.files.sizes().entrySet()) {
            var _ =
                    new SegmentScan(store.files)
                            .scan(
                                    new LogPoint(segment.getKey(), 0),
                                    segment.getValue(),
                                    (header, at) -> places.add(new Hit(header, at)));
        }
        places.removeIf(hit -> flipped.contains(hit.at));
        if (places.isEmpty()) {
            return;
        }
        Hit hit = places.get(random.nextInt(places.size()));
        LogPoint at = hit.at;
        RecordHeader header = hit.header;
        flipped.add(at);
        for (int number = 0; number < NUMBERS; number++) {
            if (SimulatedStore.id(number).equals(header.shard())) {
                recordStep("flip bit of a " + header.kind() + " of " + number + " at " + at);
                damaged.add(number);
            }
        }
        int reach = random.nextBoolean() ? header.payloadOffset() : recordContent(header);
        store.files.flipBit(at.segment(), at.offset() + random.nextInt(reach), random.nextInt(8));
    }

    private static int recordContent(RecordHeader header) {
        return header.payloadOffset() + header.sizeBytes();
    }

    private void checkAll() {
        for (int number = 0; number < NUMBERS; number++) {
            check(number);
        }
        store.checkUsage();
    }

    private void check(int number) {
        if (indeterminate.contains(number)) {
            return;
        }
        boolean certain = !damaged.contains(number);
        if (store.index.find(SimulatedStore.id(number)).isEmpty()) {
            if (certain && stored.contains(number)) {
                fail("shard %d was lost", number);
            }
            return;
        }
        try {
            if (!Arrays.equals(store.read(number), SimulatedStore.bytes(number))) {
                fail("shard %d has wrong content", number);
            }
            if (certain && !stored.contains(number)) {
                fail("deleted shard %d reappeared", number);
            }
        } catch (ShardException e) {
            assertThat(certain).as("shard %d: %s", number, e).isFalse();
            assertThat(e.failure()).isEqualTo(ShardFailure.CORRUPT);
        }
    }

    private void recordStep(String description) {
        history.add(description);
    }

    /**
     * Runs a fixed scenario with a power cut before and after every step, for each outcome of
     * unsynced pages.
     */
    @Test
    void survivesPowerCutAtEveryStep() throws IOException {
        int cuts = 0;
        for (SimulatedFiles.UnsyncedPages fate : SimulatedFiles.UnsyncedPages.values()) {
            for (boolean after : new boolean[] {false, true}) {
                for (int at = 1; runScenarioWithCut(at, after, fate); at++) {
                    cuts++;
                }
            }
        }
        assertThat(cuts).isGreaterThan(300);
    }

    /** Runs the scenario and returns whether the power cut occurred. */
    private boolean runScenarioWithCut(int cutAt, boolean after, SimulatedFiles.UnsyncedPages fate)
            throws IOException {
        random = new Random(cutAt);
        store = new SimulatedStore();
        List.of(stored, indeterminate, damaged).forEach(Set::clear);
        history.clear();
        recordStep("cut at " + cutAt + (after ? " after " : " before ") + fate);
        store.faults.schedulePowerCut(cutAt, after);
        boolean cut = false;
        try {
            store.open();
            runScenario();
        } catch (PowerCut e) {
            cut = true;
            store.faults.reset();
            store.files.powerOn(fate, random);
            store.index.powerOn(random);
            reopen();
        }
        store.faults.reset();
        runScenario();
        store.index.lose();
        reopen();
        return cut;
    }

    private void runScenario() throws IOException {
        for (int round = 0; round < 3; round++) {
            // These stay open while later records are committed and segments are compacted.
            SimulatedStore.Upload early = startUpload(18 + round, 9_000);
            SimulatedStore.Upload beside = startUpload(1 + (round + 1) % 3 * 6, 0);
            SimulatedStore.Upload aborted = startUpload(1, 0);
            SimulatedStore.Upload late = startUpload(21 + round, 0);
            for (int i = 0; i < 6; i++) {
                applyOperation(round * 6 + i, true);
            }
            finishUploads(List.of(beside, early));
            uploads.remove(aborted);
            store.log.abort(aborted.reservation);
            for (int i = 0; i < 5; i++) {
                applyOperation(round * 6 + i, false);
            }
            store.index.markPublished(store.log.end());
            while (store.compactor.step(SpacePressure.LOW, bytes -> true)) {
                store.checkUsage();
            }
            finishUploads(List.of(late));
        }
    }

    private void applyOperation(int number, boolean put) {
        if (put != stored.contains(number)) {
            indeterminate.add(number);
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        if (put) {
            store.log.commit(List.of(store.put(number, done)));
        } else {
            store.log.commit(List.of(store.delete(number, done)));
        }
        applyOutcome(number, put, done);
    }
}
