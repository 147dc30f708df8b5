package io.cyxcloud.placement.endoffsets;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Evidence that a partition's leader has not been replaced. A broker that is cut off keeps
 * reporting its old end offset, so other replicas must confirm that they know no newer leader. Only
 * reads renew the lease, so it costs nothing while idle. Thread-safe.
 *
 * <p>A new leader acknowledges records only together with a majority of the replicas. Half of the
 * replicas, counting the leader, therefore include one that would know about it.
 */
final class LeaderLease {
    /** Less than the time that the controller takes to replace a silent leader. */
    static final Duration DURATION = Duration.ofSeconds(2);

    /** Continuous reads renew the lease in the background, and never wait for it. */
    static final Duration RENEW_AFTER = DURATION.dividedBy(2);

    /** Sends a request to one replica. The result succeeds if that replica confirms the leader. */
    interface Witness extends Supplier<CompletableFuture<?>> {}

    private record Replicas(int confirmationCount, List<Witness> witnesses) {}

    private record Renewal(long startNs, CompletableFuture<Boolean> result) {}

    private final LongSupplier clockNs;
    private volatile @Nullable Replicas replicas;
    private volatile long confirmedNs;
    private volatile @Nullable Renewal renewal;

    LeaderLease(LongSupplier clockNs) {
        this.clockNs = clockNs;
        this.confirmedNs = clockNs.getAsLong() - DURATION.toNanos();
    }

    /** Returns how many other replicas must confirm the leader. */
    static int confirmationCount(int replicaCount) {
        return Math.max(0, (replicaCount - 1) / 2);
    }

    /**
     * Sets the partition's current replicas.
     *
     * @param replicaCount includes the leader and the replicas that are offline
     * @param witnesses the other replicas that have an address
     */
    void setReplicas(int replicaCount, List<Witness> witnesses) {
        replicas = new Replicas(confirmationCount(replicaCount), List.copyOf(witnesses));
    }

    /** Returns whether a read that begins now may trust the leader. Does not block. */
    boolean isValid() {
        Replicas current = replicas;
        if (current == null || current.confirmationCount() == 0) {
            return current != null;
        }
        long ageNs = clockNs.getAsLong() - confirmedNs;
        if (ageNs >= DURATION.toNanos()) {
            return false;
        }
        if (ageNs >= RENEW_AFTER.toNanos() && sharedRenewal() == null) {
            var _ = renew();
        }
        return true;
    }

    /** Requests confirmations. The result says whether enough arrived, and never fails. */
    synchronized CompletableFuture<Boolean> renew() {
        Renewal shared = sharedRenewal();
        if (shared != null) {
            return shared.result();
        }
        Replicas current = replicas;
        if (current == null || current.witnesses().size() < current.confirmationCount()) {
            return CompletableFuture.completedFuture(false);
        }
        if (current.confirmationCount() == 0) {
            return CompletableFuture.completedFuture(true);
        }
        Renewal started = new Renewal(clockNs.getAsLong(), new CompletableFuture<>());
        renewal = started;
        AtomicInteger missing = new AtomicInteger(current.confirmationCount());
        AtomicInteger spare = new AtomicInteger(current.witnesses().size() - missing.get());
        for (Witness witness : current.witnesses()) {
            var _ =
                    witness.get()
                            .whenComplete((_, failure) -> {
                                if (failure == null && missing.decrementAndGet() == 0) {
                                    confirm(started.startNs());
                                    started.result().complete(true);
                                } else if (failure != null && spare.decrementAndGet() < 0) {
                                    started.result().complete(false);
                                }
                            });
        }
        return started.result();
    }

    /** Returns the renewal in flight, if it is recent enough for a read that begins now. */
    private @Nullable Renewal sharedRenewal() {
        Renewal last = renewal;
        return last != null
                        && !last.result().isDone()
                        && clockNs.getAsLong() - last.startNs() < RENEW_AFTER.toNanos()
                ? last
                : null;
    }

    private synchronized void confirm(long startNs) {
        if (startNs - confirmedNs > 0) {
            confirmedNs = startNs;
        }
    }
}
