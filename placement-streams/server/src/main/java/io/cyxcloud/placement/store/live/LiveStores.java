package io.cyxcloud.placement.store.live;

import io.cyxcloud.events.thread.BackgroundThread;
import io.cyxcloud.placement.store.CheckpointSource;
import io.cyxcloud.placement.store.LiveRows;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.streams.errors.LockException;
import org.apache.kafka.streams.processor.StateStoreContext;
import org.apache.kafka.streams.processor.TaskId;
import org.apache.kafka.streams.processor.internals.InternalProcessorContext;
import org.apache.kafka.streams.processor.internals.Task;
import org.apache.kafka.streams.state.KeyValueBytesStoreSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state stores of one instance, for active and standby tasks alike. Thread-safe.
 *
 * <p>Kafka Streams must use {@link RestoreConsumer} and {@link ChangelogWrites} with these stores,
 * and call {@link #onPoll} for each poll of a stream thread.
 */
public final class LiveStores implements AutoCloseable {
    /**
     * How long a stream thread may wait for stores between two polls. Its other tasks pause
     * meanwhile, and their transaction times out after five seconds.
     */
    private static final Duration WAIT_PER_POLL_MAX = Duration.ofSeconds(2);

    /** Each load holds one checkpoint file in memory, and occupies a core. */
    private static final int LOADS_MAX = 2;

    private static final Duration MAINTENANCE_EVERY = Duration.ofSeconds(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);
    private static final Pattern STORE_DIRECTORY = Pattern.compile("([a-z]+)-(\\d{1,9})");
    private static final ThreadLocal<long[]> WAITED_NS = ThreadLocal.withInitial(() -> new long[1]);
    private static final Logger LOG = LoggerFactory.getLogger(LiveStores.class);

    private final StoreContext context;
    private final Path root;
    private final Map<TopicPartition, StoreSlot> slots = new ConcurrentHashMap<>();
    private final StoreMaintenance maintenance;
    private final BackgroundThread thread = new BackgroundThread("store-maintenance");

    /**
     * Creates the stores without touching the state directory.
     *
     * @param changelogs closed with this object
     * @param lossListener receives evidence that a changelog has lost committed records
     * @param isSettled whether the folds run, and every task has asked for its store. Only then are
     *     other stores deleted
     */
    public LiveStores(
            StoreSettings settings,
            Changelogs changelogs,
            CheckpointSource checkpoints,
            Consumer<String> lossListener,
            BooleanSupplier isSettled) {
        context =
                new StoreContext(
                        settings, changelogs, checkpoints, lossListener, new Semaphore(LOADS_MAX));
        root = settings.stateDir().resolve("stores");
        maintenance = new StoreMaintenance(slots.values(), context, isSettled);
    }

    /** Returns the supplier of a store for the topology. */
    public KeyValueBytesStoreSupplier supplier(String store) {
        return new TaskStore.Supplier(store, task -> open(store, task.taskId(), isStandby(task)));
    }

    /**
     * Finds the snapshots on disk and starts the maintenance. Call it each time that Kafka Streams
     * has locked the state directory, before starting it.
     */
    public synchronized void start() throws IOException {
        StoreSettings settings = context.settings();
        StoreDirectory.forgetAnnounced(settings.stateDir().resolve(settings.applicationId()));
        findSlots();
        for (StoreSlot slot : slots.values()) {
            try {
                Optional<Snapshot> snapshot = slot.directory().snapshot();
                if (snapshot.isPresent() && slot.current() == null) {
                    slot.directory().announce(snapshot.get().task(), snapshot.get().position());
                }
            } catch (IOException e) {
                LOG.warn("Cannot report the position of the store {}: {}", slot, e.toString());
            }
        }
        if (!thread.hasStarted()) {
            thread.start(this::maintain);
        }
    }

    /** Ends all preparations. Call it after Kafka Streams has stopped. */
    public void stop() {
        slots.values().forEach(StoreSlot::cancelPreparation);
        try {
            for (StoreSlot slot : slots.values()) {
                slot.awaitCancellation();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Deletes all stores. Kafka Streams must have locked the state directory, and not run. */
    public void deleteAll() throws IOException {
        findSlots();
        for (StoreSlot slot : slots.values()) {
            if (!slot.deleteIfUnused(Duration.ZERO)) {
                throw new IOException("the store " + slot + " is still in use");
            }
        }
    }

    /**
     * Renews the time for which the calling stream thread may wait for stores.
     *
     * @throws IllegalStateException if one of the thread's stores is damaged, or could not be
     *     restored. Kafka Streams then closes it, which discards a damaged one
     */
    public void onPoll() {
        WAITED_NS.get()[0] = 0;
        for (StoreSlot slot : slots.values()) {
            DurableStore open = slot.current();
            if (open != null && open.isOpenedByCaller()) {
                open.store().requireComplete();
                if (open.store().rows().isDamaged()) {
                    throw new IllegalStateException("the store " + slot + " is damaged");
                }
            }
        }
    }

    /** Describes the stores for which tasks are waiting; empty if there is none. */
    public Optional<String> delay() {
        Stream<String> loads = slots.values().stream().flatMap(slot -> slot.loading().stream());
        Stream<String> failures = slots.values().stream().flatMap(slot -> slot.failure().stream());
        return Stream.concat(loads.sorted(), failures.sorted().limit(1))
                .reduce((first, second) -> first + "; " + second);
    }

    /**
     * Returns when no file holds a row that a record of a changelog made due for erasure before the
     * call. Open stores catch up and are compacted; the others are deleted.
     *
     * @throws IOException if a store fails, or makes no progress for a minute
     */
    public void purge() throws IOException, InterruptedException {
        if (!thread.hasStarted()) {
            throw new IOException("cannot purge the stores before the folds have started");
        }
        maintenance.purge();
    }

    /** Opens no store from now on, even for a stream thread that was abandoned and still runs. */
    @Override
    public void close() {
        thread.interrupt(Duration.ZERO);
        stop();
        if (!thread.stop(STOP_TIMEOUT)) {
            LOG.warn("The maintenance of the stores did not stop within {}", STOP_TIMEOUT);
        }
        context.changelogs().close();
    }

    /** See {@link LiveRows#scan}. */
    public OptionalLong scan(String store, int partition, LiveRows.Sink sink)
            throws IOException, InterruptedException {
        String topic = context.settings().changelogTopic().apply(store);
        OpenStore open = find(new TopicPartition(topic, partition));
        return open == null ? OptionalLong.empty() : OptionalLong.of(open.scan(sink));
    }

    /** Returns the open store of a changelog partition; null if there is none. Does not block. */
    @Nullable OpenStore find(TopicPartition changelog) {
        StoreSlot slot = slots.get(changelog);
        DurableStore open = slot == null ? null : slot.current();
        return open == null ? null : open.store();
    }

    /** Begins to open the store of a task that is about to start, unless it is open. */
    public void prepare(String store, TaskId task) {
        slot(store, task.partition()).beginPreparation(task.toString());
    }

    /**
     * Opens a task's store. A standby does not wait for it, because a failover assigns new standbys
     * together with the partitions for which requests are waiting.
     *
     * @throws LockException if it is not ready, which makes Kafka Streams try the task again later
     */
    TaskStore.Lease open(String store, TaskId task, boolean isStandby) {
        StoreSlot slot = slot(store, task.partition());
        long[] waitedNs = WAITED_NS.get();
        long startNs = System.nanoTime();
        Duration timeout = isStandby ? Duration.ZERO : WAIT_PER_POLL_MAX.minusNanos(waitedNs[0]);
        try {
            OpenStore opened =
                    slot.tryOpen(task.toString(), timeout)
                            .orElseThrow(
                                    () -> new LockException("the store " + slot + " is not ready"));
            return new TaskStore.Lease(opened, slot::close);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        } finally {
            waitedNs[0] += System.nanoTime() - startNs;
        }
    }

    StoreSlot slot(String store, int partition) {
        StoreSettings settings = context.settings();
        return slots.computeIfAbsent(
                new TopicPartition(settings.changelogTopic().apply(store), partition),
                changelog ->
                        new StoreSlot(
                                store,
                                new StoreDirectory(
                                        root.resolve(store + "-" + partition),
                                        settings.stateDir().resolve(settings.applicationId()),
                                        changelog),
                                context,
                                thread::isStopping));
    }

    private static boolean isStandby(StateStoreContext task) {
        return ((InternalProcessorContext<?, ?>) task).taskType() == Task.TaskType.STANDBY;
    }

    private void findSlots() throws IOException {
        if (Files.exists(root)) {
            for (Path entry : StoreDirectory.list(root)) {
                Matcher name = STORE_DIRECTORY.matcher(String.valueOf(entry.getFileName()));
                if (name.matches()) {
                    var _ = slot(name.group(1), Integer.parseInt(name.group(2)));
                }
            }
        }
    }

    private void maintain() throws InterruptedException {
        while (thread.pause(MAINTENANCE_EVERY)) {
            maintenance.step();
        }
    }
}
