package io.cyxcloud.placement.store.live;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The life cycle of one partition of a store on this instance: closed, being prepared on a thread
 * of its own, prepared, or open. At most one of them uses the directory. Thread-safe.
 */
final class StoreSlot {
    /**
     * Kafka Streams retries a task at least every 15 seconds. A task that stays away for longer has
     * moved to another instance.
     */
    private static final Duration WANTED_FOR = Duration.ofSeconds(30);

    private static final Duration RETRY_BACKOFF = Duration.ofSeconds(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);
    private static final Logger LOG = LoggerFactory.getLogger(StoreSlot.class);

    private final String store;
    private final StoreDirectory directory;
    private final StoreContext context;
    private final BooleanSupplier isClosed;
    private volatile @Nullable DurableStore open;
    private volatile String progress = "";
    private volatile String failure = "";

    // guarded by this
    private @Nullable Thread preparing;
    private @Nullable DurableStore prepared;
    private boolean isAwaited;
    private long preparedNs;
    private long usedNs = System.nanoTime();

    /**
     * Creates a slot.
     *
     * @param isClosed whether the instance has stopped; a store prepared after that would keep the
     *     directory locked for the next instance in this process
     */
    StoreSlot(
            String store,
            StoreDirectory directory,
            StoreContext context,
            BooleanSupplier isClosed) {
        this.isClosed = isClosed;
        this.store = store;
        this.directory = directory;
        this.context = context;
    }

    StoreDirectory directory() {
        return directory;
    }

    /** Returns the store if it is open. Does not block. */
    @Nullable DurableStore current() {
        return open;
    }

    /** Starts a preparation, unless the store is open or needs no other. */
    synchronized void beginPreparation(String task) {
        usedNs = System.nanoTime();
        if (open == null
                && !isClosed.getAsBoolean()
                && preparing == null
                && (prepared == null || isOlder(preparedNs, WANTED_FOR))) {
            discardPrepared();
            isAwaited = false;
            preparing =
                    Thread.ofPlatform().daemon().name("prepare-" + this).start(() -> prepare(task));
        }
    }

    /**
     * Opens the store, and prepares it first if necessary.
     *
     * @param timeout applies only to the first call during a preparation. One that outlasts it can
     *     take minutes, and waiting again would stall the other tasks of the caller's thread
     * @return empty if it is not ready in time; the preparation continues for a later call
     */
    synchronized Optional<OpenStore> tryOpen(String task, Duration timeout)
            throws InterruptedException {
        if (open != null) {
            return Optional.empty();
        }
        beginPreparation(task);
        long deadlineNs = usedNs + (isAwaited ? 0 : timeout.toNanos());
        isAwaited = true;
        while (preparing != null && deadlineNs - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadlineNs - System.nanoTime());
        }
        DurableStore opened = prepared;
        if (opened == null) {
            return Optional.empty();
        }
        try {
            opened.claim();
            prepared = null;
            open = opened;
            failure = "";
            return Optional.of(opened.store());
        } catch (IOException e) {
            reportFailure(e);
            return Optional.empty();
        }
    }

    /** Closes the store that {@link #tryOpen} returned. */
    synchronized void close(OpenStore store) {
        DurableStore closing = open;
        if (closing != null && closing.store() == store) {
            closing.close();
            open = null;
            usedNs = System.nanoTime();
        }
    }

    /** Describes the progress of loading a checkpoint; empty if none is being loaded. */
    Optional<String> loading() {
        String text = progress;
        return text.isEmpty() ? Optional.empty() : Optional.of("store " + this + " " + text);
    }

    /** Describes why the last attempt to open the store failed; empty if it did not. */
    Optional<String> failure() {
        String text = failure;
        return text.isEmpty()
                ? Optional.empty()
                : Optional.of("store " + this + " cannot open: " + text);
    }

    /**
     * Deletes all files, unless a task uses the store, waits for it, or has used it recently.
     *
     * @return whether no file remains
     */
    synchronized boolean deleteIfUnused(Duration unusedFor) throws IOException {
        boolean isPending = preparing != null || (prepared != null && isWanted());
        if (open != null || isPending || !isOlder(usedNs, unusedFor)) {
            return false;
        }
        discardPrepared();
        failure = "";
        directory.deleteAll();
        return true;
    }

    /** Asks a preparation to stop. */
    synchronized void cancelPreparation() {
        if (preparing != null) {
            preparing.interrupt();
        }
    }

    /** Waits for a cancelled preparation, and discards its result. */
    synchronized void awaitCancellation() throws InterruptedException {
        long deadlineNs = System.nanoTime() + STOP_TIMEOUT.toNanos();
        while (preparing != null && deadlineNs - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadlineNs - System.nanoTime());
        }
        discardPrepared();
    }

    private void discardPrepared() {
        if (prepared != null) {
            prepared.close();
            prepared = null;
        }
    }

    @Override
    public String toString() {
        return store + "-" + directory.changelog().partition();
    }

    private void prepare(String task) {
        var preparation =
                new StorePreparation(store, task, directory, context, text -> progress = text);
        DurableStore ready = null;
        try {
            while (ready == null && isWanted() && !Thread.currentThread().isInterrupted()) {
                try {
                    ready =
                            DurableStore.open(
                                    directory,
                                    task,
                                    preparation.run(),
                                    context.settings().budgetBytes());
                } catch (IOException | RuntimeException e) {
                    progress = "";
                    if (!Thread.currentThread().isInterrupted()) {
                        reportFailure(e);
                    }
                    Thread.sleep(RETRY_BACKOFF);
                }
            }
        } catch (InterruptedException _) {
            // The folds are stopping.
        } finally {
            finishPreparation(ready);
        }
    }

    private synchronized boolean isWanted() {
        return !isOlder(usedNs, WANTED_FOR);
    }

    private synchronized void finishPreparation(@Nullable DurableStore ready) {
        prepared = ready;
        if (isClosed.getAsBoolean()) {
            discardPrepared();
        }
        preparedNs = System.nanoTime();
        preparing = null;
        progress = "";
        failure = "";
        notifyAll();
    }

    private void reportFailure(Exception e) {
        String reason = e instanceof IOException ? String.valueOf(e.getMessage()) : e.toString();
        if (!reason.equals(failure)) {
            LOG.warn("Cannot open the store {} yet; retrying: {}", this, reason);
        }
        failure = reason;
    }

    private static boolean isOlder(long timeNs, Duration age) {
        return System.nanoTime() - timeNs >= age.toNanos();
    }
}
