package io.cyxcloud.placement.client.routing;

import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.api.CommandLog;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.query.MetadataQuery.FindLayout;
import io.cyxcloud.placement.api.query.MetadataResponse.LayoutResponse;
import io.cyxcloud.placement.api.row.GrowthPhase;
import io.cyxcloud.placement.api.row.LayoutRow;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Addresses partitions while their count can grow. Blocking and thread-safe.
 *
 * <p>The cached count of object partitions is only a hint. A partition rejects a key that it does
 * not own, and a call to all partitions is checked afterwards against partition 0, which is the
 * first to pause and to switch, and the last to resume. Kafka's count is only the target of a
 * growth, and never routes a key.
 */
public final class Partitions {
    static final Duration POLL = Duration.ofMillis(50);
    private static final Duration REFRESH_EVERY = Duration.ofSeconds(1);

    /** Short, because the caller may not need partition 0. */
    private static final Duration REFRESH_TIMEOUT = Duration.ofMillis(500);

    /**
     * The partitions that together have every key.
     *
     * @param overlaps whether a parent still shows its children's rows; no row changes meanwhile
     */
    private record Coverage(int count, boolean overlaps) {}

    private final CommandLog log;
    private final RetryingQueryClient client;
    private final boolean isStale;
    private final AtomicInteger hint;
    private final AtomicLong refreshNs = new AtomicLong(System.nanoTime());
    private volatile int initialCount;

    /** A count to which all partitions are known to have switched, or 0. */
    private volatile int agreedCount;

    /** Takes the instance whose hint a client for stale reads shares; null for any other client. */
    public Partitions(CommandLog log, RetryingQueryClient client, @Nullable Partitions current) {
        this.log = log;
        this.client = client;
        this.isStale = current != null;
        this.hint = current == null ? new AtomicInteger() : current.hint;
    }

    /** Returns the hint. A cluster that never grew needs no query. */
    public int objectCount() {
        if (hint.get() == 0) {
            hint.compareAndSet(0, initialCount());
        }
        long dueNs = refreshNs.get();
        long nowNs = System.nanoTime();
        // Also after a growth, because restoring an older log lowers the count.
        if (!isStale
                && nowNs - dueNs >= 0
                && (hint.get() != initialCount()
                        || inKafka(Topics.OBJECT_COMMANDS) != initialCount())
                && refreshNs.compareAndSet(dueNs, nowNs + REFRESH_EVERY.toNanos())) {
            try {
                var _ = layout(0, Deadline.in(REFRESH_TIMEOUT));
            } catch (MetadataUnavailableException _) {
                // The other partitions still serve their keys.
            }
        }
        return hint.get();
    }

    public int chunkCount() {
        return inKafka(Topics.PLACEMENTS);
    }

    public int of(StreamId stream) {
        return RecordKeys.partition(RecordKeys.ofStream(stream), chunkCount());
    }

    public static int of(BucketId bucket, String key, int count) {
        return RecordKeys.partition(RecordKeys.ofObject(bucket, key), count);
    }

    /** Runs queries for keys under a count, and again under a higher one if a key has moved. */
    public <T> T routed(IntFunction<T> underCount) {
        int count = objectCount();
        while (true) {
            try {
                return underCount.apply(count);
            } catch (WrongPartitionException e) {
                if (e.partitionCount <= count) {
                    throw new MetadataUnavailableException("the partition count has fallen", e);
                }
                count = hint.accumulateAndGet(e.partitionCount, Math::max);
            }
        }
    }

    /** Runs queries for one key in the partition that owns it. */
    public <T> T inOwner(BucketId bucket, String key, IntFunction<T> inPartition) {
        return routed(count -> inPartition.apply(of(bucket, key, count)));
    }

    /** Makes {@link #inOwner} repeat a listing, which omits a moved key instead of rejecting it. */
    public void requireOwner(int partition, BucketId bucket, String key, Deadline deadline) {
        int count = layout(partition, deadline).count();
        if (count == 0 || of(bucket, key, count) != partition) {
            throw new WrongPartitionException(count);
        }
    }

    /**
     * Runs a pass over the object partitions, and repeats it until each key was in exactly one of
     * them throughout. It waits while only some parents have switched.
     *
     * @param deadline supplies the deadline of each check
     */
    public <T> T across(Supplier<Deadline> deadline, IntFunction<T> underCount) {
        return repeat(() -> awaitCoverage(deadline.get(), false), underCount, (_, _) -> false);
    }

    /**
     * Like {@link #across}, but never waits for a growth. A parent and its child may both return a
     * key, and then return the same rows.
     *
     * @param reportsCount whether every partition has reported the pass's count, which saves a
     *     check
     */
    public <T> T readAcross(
            Deadline deadline, IntFunction<T> underCount, BiPredicate<T, Integer> reportsCount) {
        return repeat(() -> awaitCoverage(deadline, true), underCount, reportsCount);
    }

    private <T> T repeat(
            Supplier<Coverage> check,
            IntFunction<T> underCount,
            BiPredicate<T, Integer> reportsCount) {
        int count = objectCount();
        Coverage before = count == agreedCount ? new Coverage(count, false) : check.get();
        while (true) {
            T result = underCount.apply(before.count);
            Coverage after = reportsCount.test(result, before.count) ? before : check.get();
            if (after.equals(before)) {
                return result;
            }
            before = after;
        }
    }

    /** Makes a repeatable call in every object partition, and returns the results by partition. */
    public <T> List<T> inAll(Deadline deadline, IntFunction<T> inPartition) {
        return across(() -> deadline, count -> inEach(count, deadline, inPartition));
    }

    /** Makes concurrent calls within a pass of {@link #across}. */
    public <T> List<T> inEach(int count, Deadline deadline, IntFunction<T> inPartition) {
        return client.inParallel(
                IntStream.range(0, count)
                        .<Supplier<T>>mapToObj(partition -> () -> inPartition.apply(partition))
                        .toList(),
                deadline);
    }

    /** Waits until no growth pauses a partition, and returns its layout. */
    LayoutRow awaitWritable(int partition, Deadline deadline) {
        while (true) {
            LayoutRow layout = layout(partition, deadline);
            if (layout.phase().isWritable()) {
                return layout;
            }
            deadline.sleep(POLL);
        }
    }

    private Coverage awaitCoverage(Deadline deadline, boolean mayOverlap) {
        while (true) {
            LayoutRow first = layout(0, deadline);
            int count = first.count();
            // Stale partitions lag independently, so the first proves nothing about the others.
            List<LayoutRow> all =
                    isStale || first.phase() == GrowthPhase.SWITCHED
                            ? inEach(count, deadline, partition -> layout(partition, deadline))
                            : List.of(first);
            if (all.stream().allMatch(one -> one.count() == count)) {
                agreedCount = count;
                return new Coverage(count, false);
            }
            if (mayOverlap && all.stream().allMatch(one -> isInPauseOf(first, one))) {
                return new Coverage(count, true);
            }
            deadline.sleep(POLL);
        }
    }

    private static boolean isInPauseOf(LayoutRow first, LayoutRow one) {
        return (one.phase() == GrowthPhase.SEALED || one.phase() == GrowthPhase.SWITCHED)
                && one.targetCount() == first.count()
                && one.generation() == first.generation();
    }

    private LayoutRow layout(int partition, Deadline deadline) {
        LayoutRow layout =
                client.query(new FindLayout(partition), LayoutResponse.class, deadline).layout();
        if (partition > 0 || isStale) {
            hint.accumulateAndGet(layout.count(), Math::max);
        } else if (hint.getAndSet(layout.count()) > layout.count()) {
            agreedCount = 0;
        }
        return layout;
    }

    private int initialCount() {
        if (initialCount == 0) {
            initialCount = inKafka(Topics.WITH_INITIAL_COUNT);
        }
        return initialCount;
    }

    private int inKafka(Topic<?> topic) {
        try {
            return log.partitionCount(topic);
        } catch (LogUnavailableException e) {
            throw new MetadataUnavailableException(String.valueOf(e.getMessage()), e);
        }
    }
}
