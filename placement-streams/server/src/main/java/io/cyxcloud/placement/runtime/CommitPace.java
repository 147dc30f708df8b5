package io.cyxcloud.placement.runtime;

import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Chooses when a stream thread commits ahead of Kafka Streams' interval. A commit holds up commands
 * for five rounds of syncs, so it waits for a pause between object commands. Changes of buckets,
 * identities and membership do not wait for one. Times come from {@link System#nanoTime}. Confined
 * to the stream thread.
 */
public final class CommitPace {

    /** A commit costs the brokers and the instance as much as a dozen commands. */
    static final Duration INTERVAL_MIN = Duration.ofMillis(400);

    /**
     * Commands get this many times as long as a commit took before another is requested. Kafka
     * Streams does not restart its own interval after a requested commit, so on a very slow disk
     * the two would follow each other without a break.
     */
    static final int COST_FACTOR = 3;

    /** Longer than a small PUT takes on hard disks, and shorter than an idle poll. */
    static final Duration PAUSE = Duration.ofMillis(90);

    private static final ThreadLocal<CommitPace> OWN =
            ThreadLocal.withInitial(() -> new CommitPace(System.nanoTime()));

    /** Weak, because a thread that drives processors without Kafka Streams never commits. */
    private final Set<Runnable> requests = Collections.newSetFromMap(new WeakHashMap<>());

    private long polledNs;
    private long dueNs;
    private long commandNs;
    private boolean isUrgent;

    CommitPace(long nowNs) {
        polledNs = nowNs;
        dueNs = nowNs + INTERVAL_MIN.toNanos();
        commandNs = nowNs;
    }

    /** Returns the calling thread's instance. All of its tasks share one transaction. */
    public static CommitPace ofThread() {
        return OWN.get();
    }

    /** Notes that a task has something to commit, and how it asks Kafka Streams to do so. */
    void onChange(AggregateKind kind, Runnable request, long nowNs) {
        requests.add(request);
        switch (kind) {
            case OBJECTS -> commandNs = nowNs;
            case CHUNKS -> {}
            case BUCKETS, IDENTITY, MEMBERSHIP -> isUrgent = true;
        }
    }

    /** Forgets a task that has closed. */
    void cancel(Runnable request) {
        requests.remove(request);
    }

    /** Requests a commit if one is due. */
    public void onPoll(long nowNs) {
        polledNs = nowNs;
        if (nowNs - dueNs >= 0 && (isUrgent || nowNs - commandNs >= PAUSE.toNanos())) {
            requests.forEach(Runnable::run);
        }
    }

    /** Notes a commit, whose cost is taken to be the time since the last poll. */
    public void onCommitted(long nowNs) {
        if (!requests.isEmpty()) {
            dueNs = nowNs + Math.max(INTERVAL_MIN.toNanos(), COST_FACTOR * (nowNs - polledNs));
        }
        requests.clear();
        isUrgent = false;
    }
}
