package io.cyxcloud.placement.lifecycle;

import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.object.ObjectCommand.IdleTick;
import io.cyxcloud.events.thread.BackgroundThread;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.CommandLog;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.object.LifecycleScan;
import io.cyxcloud.placement.object.LifecycleScan.Step;
import io.cyxcloud.placement.object.ObjectView;
import io.cyxcloud.placement.runtime.NotServedException;
import io.cyxcloud.placement.topology.ServedPartitions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically scans the locally served object partitions for versions and uploads that lifecycle
 * rules expire, and appends a command for each. The partition decides each command by its own rules
 * and log time. A wrong local clock or a former owner therefore causes only commands without
 * effect.
 *
 * <p>Each partition has a thread. If requests compete, all of them together work a fifth of the
 * time. Beyond that, each write under lifecycle rules pays for as many expirations as it may lead
 * to. These queue with the next writes, which therefore cannot outrun them. The size of a backlog
 * has no effect on writers.
 */
public final class LifecycleSweep implements AutoCloseable {
    private static final int IDLE_TO_WORK_RATIO = 4;

    /** Several times what a gateway's writes in flight pay for. */
    private static final int PAID_STEPS_MAX = 50;

    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Indexing a large bucket under new rules yields to expirations after this many slices. */
    private static final int SLICES_PER_PASS_MAX = 1_000;

    /** The timeout for appending a step's commands, and again for applying them. */
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(30);

    /** Partitions open after the start, and must not wait a whole interval for their first pass. */
    private static final Duration CHECK_EVERY = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(LifecycleSweep.class);

    private final ServedPartitions served;
    private final CommandLog log;
    private final LongSupplier nowMs;
    private final Duration interval;
    private final BackgroundThread thread = new BackgroundThread("lifecycle");

    /** When each partition's latest pass ended. A partition without an entry is due. */
    private final Map<Integer, Long> sweptNs = new ConcurrentHashMap<>();

    private LifecycleSweep(
            ServedPartitions served, CommandLog log, LongSupplier nowMs, Duration interval) {
        this.served = served;
        this.log = log;
        this.nowMs = nowMs;
        this.interval = interval;
    }

    /**
     * Starts the sweep.
     *
     * @param interval the delay between the end of one pass over a partition and the start of the
     *     next
     */
    public static LifecycleSweep start(
            ServedPartitions served, CommandLog log, LongSupplier nowMs, Duration interval) {
        LifecycleSweep sweep = new LifecycleSweep(served, log, nowMs, interval);
        sweep.thread.start(sweep::run);
        return sweep;
    }

    /**
     * Stops the sweep. A running step ends by itself, at the latest when its partition is closed.
     */
    @Override
    public void close() {
        thread.stop(Duration.ZERO);
    }

    private void run() throws InterruptedException {
        Duration pause = interval.compareTo(CHECK_EVERY) < 0 ? interval : CHECK_EVERY;
        Map<Integer, Thread> passes = new HashMap<>();
        do {
            Set<Integer> partitions = served.applied(MetadataTable.OBJECTS).keySet();
            int restFactor = IDLE_TO_WORK_RATIO * partitions.size();
            sweptNs.values().removeIf(atNs -> System.nanoTime() - atNs >= interval.toNanos());
            passes.values().removeIf(pass -> !pass.isAlive());
            for (int partition : partitions) {
                if (!passes.containsKey(partition) && !sweptNs.containsKey(partition)) {
                    // A virtual thread would keep its carrier from requests while RocksDB reads.
                    passes.put(
                            partition,
                            Thread.ofPlatform()
                                    .daemon()
                                    .name("lifecycle")
                                    .start(() -> sweep(partition, restFactor)));
                }
            }
        } while (thread.pause(pause));
    }

    private void sweep(int partition, int restFactor) {
        try {
            ObjectView view = served.object(partition);
            if (!view.layout().phase().isWritable()) {
                return;
            }
            for (int i = 0; i < SLICES_PER_PASS_MAX && view.isLifecycleIndexOutdated(); i++) {
                long beganNs = System.nanoTime();
                var tick = new IdleTick(new CommandId(UUID.randomUUID()));
                int factor = apply(view, log, List.of(tick)) ? 0 : restFactor;
                if (!thread.pause(Duration.ofNanos((System.nanoTime() - beganNs) * factor))) {
                    return;
                }
            }
            expire(view, restFactor);
            if (view.isLifecycleIndexOutdated()) {
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (NotServedException | InvalidStateStoreException e) {
            LOG.debug("partition {} is served elsewhere", partition);
            return;
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn(
                    "lifecycle expiration in partition {} is deferred to the next pass: {}",
                    partition,
                    e.toString());
        } catch (RuntimeException e) {
            LOG.error("the lifecycle scan of partition {} failed", partition, e);
        }
        sweptNs.put(partition, System.nanoTime());
    }

    private void expire(ObjectView view, int restFactor)
            throws InterruptedException, ExecutionException, TimeoutException {
        LifecycleScan scan = view.lifecycleScan();
        long spent = view.futureExpirations().sum();
        long resumeNs = System.nanoTime();
        long pauseNs = 0;
        boolean ended = false;
        while (!ended && thread.pause(Duration.ofNanos(pauseNs))) {
            long beganNs = System.nanoTime();
            boolean hasRested = beganNs - resumeNs >= 0;
            long paid = view.futureExpirations().sum() - spent;
            long paidSteps = Math.min(paid / LifecycleScan.DUE_PER_STEP_MAX, PAID_STEPS_MAX);
            spent += paidSteps * LifecycleScan.DUE_PER_STEP_MAX;
            List<ForKey> due = new ArrayList<>();
            for (long left = paidSteps + (hasRested ? 1 : 0); left > 0 && !ended; left--) {
                Step step = scan.step(nowMs.getAsLong());
                due.addAll(step.due());
                ended = step.finished();
            }
            boolean wasAlone = apply(view, log, due);
            long endNs = System.nanoTime();
            if (hasRested && !wasAlone) {
                resumeNs = endNs + (endNs - beganNs) * restFactor;
            }
            pauseNs = paidSteps > 0 ? 0 : Math.min(resumeNs - endNs, POLL_NS);
        }
    }

    /**
     * Appends the commands and waits until they are applied, so that the scan does not find the
     * same items again. Returns whether there were any, and no request arrived meanwhile.
     */
    static boolean apply(ObjectView view, CommandLog log, List<? extends ObjectCommand> due)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (due.isEmpty()) {
            return false;
        }
        long waitCount = view.open().waitCount();
        List<CompletableFuture<LogPosition>> appends = new ArrayList<>();
        for (ObjectCommand command : due) {
            appends.add(
                    log.append(
                            Topics.OBJECT_COMMANDS,
                            view.open().partition(),
                            command instanceof ForKey write
                                    ? RecordKeys.ofObject(write.bucket(), write.key())
                                    : RecordKeys.ofText("time"),
                            command));
        }
        long last = -1;
        for (CompletableFuture<LogPosition> append : appends) {
            last = append.get(STEP_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS).offset();
        }
        CompletableFuture<Void> applied = view.open().whenApplied(last);
        try {
            applied.get(STEP_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
            return view.open().waitCount() == waitCount + 1;
        } finally {
            view.open().cancelWait(applied);
        }
    }
}
