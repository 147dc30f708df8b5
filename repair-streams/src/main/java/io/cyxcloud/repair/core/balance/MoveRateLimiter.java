package io.cyxcloud.repair.core.balance;

import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.repair.core.pace.BackgroundThrottle;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * Token buckets that hold each disk and each datacenter link to its hourly move budget. A bucket
 * refills steadily and holds half a second of budget, so a rebalancer that steps five times per
 * second loses none, and readers do not notice the start of a move. A move is allowed while any
 * tokens remain, and its overdraft is repaid before the next move. Not thread-safe; the caller
 * supplies the time.
 */
public final class MoveRateLimiter {
    /** The burst allowed to an idle disk, as a duration of its budget. */
    private static final long BURST_MS = 500;

    /** Tracks per key the bytes consumed and not yet refilled. */
    private static final class TokenBuckets<K> {
        private static final double HOUR_MS = 3_600_000;
        private final double bytesPerMs;
        private final double burstBytes;
        private final Map<K, Double> debtBytes = new HashMap<>();

        TokenBuckets(long bytesPerHour) {
            this.bytesPerMs = bytesPerHour / HOUR_MS;
            this.burstBytes = bytesPerMs * BURST_MS;
        }

        void advance(long ms, ToDoubleFunction<K> fraction) {
            debtBytes.replaceAll((key, bytes) ->
                    Math.max(0, bytes - ms * bytesPerMs * fraction.applyAsDouble(key)));
            debtBytes.values().removeIf(bytes -> bytes == 0);
        }

        boolean permits(K key) {
            return debtBytes.getOrDefault(key, 0.0) < burstBytes;
        }

        void consume(K key, long bytes) {
            debtBytes.merge(key, (double) bytes, Double::sum);
        }

        void consumeBurst(K key) {
            debtBytes.merge(key, burstBytes, Math::max);
        }
    }

    private final TokenBuckets<DiskId> disks;
    private final TokenBuckets<String> links;
    private long nowMs;

    /**
     * Creates a limiter with full buckets, at time 0.
     *
     * @param bytesPerHour limit per disk
     * @param linkBytesPerHour limit per datacenter, inbound plus outbound
     */
    public MoveRateLimiter(long bytesPerHour, long linkBytesPerHour) {
        this.disks = new TokenBuckets<>(bytesPerHour);
        this.links = new TokenBuckets<>(linkBytesPerHour);
    }

    /**
     * Refills the buckets up to the given time. A clock that moves backwards adds nothing.
     *
     * @param throttle scales the refill rate
     */
    public void advance(long toMs, BackgroundThrottle throttle) {
        long ms = Math.max(0, toMs - nowMs);
        nowMs = toMs;
        disks.advance(ms, throttle::of);
        links.advance(ms, _ -> throttle.ofCluster());
    }

    /** Returns whether the disk may send or receive a shard now. */
    public boolean permits(DiskId disk) {
        return disks.permits(disk);
    }

    /** Returns whether a shard may move between the two disks now. */
    boolean permits(DiskInfo from, DiskInfo to) {
        String sourceDatacenter = from.location().datacenter();
        String targetDatacenter = to.location().datacenter();
        return permits(from.id())
                && permits(to.id())
                && (sourceDatacenter.equals(targetDatacenter)
                        || (links.permits(sourceDatacenter) && links.permits(targetDatacenter)));
    }

    /** Charges a move to both disks and, if it crosses datacenters, to both links. */
    public void consume(DiskInfo from, DiskInfo to, long bytes) {
        disks.consume(from.id(), bytes);
        disks.consume(to.id(), bytes);
        String sourceDatacenter = from.location().datacenter();
        String targetDatacenter = to.location().datacenter();
        if (!sourceDatacenter.equals(targetDatacenter)) {
            links.consume(sourceDatacenter, bytes);
            links.consume(targetDatacenter, bytes);
        }
    }

    /** Empties the buckets of a disk whose recent moves are unknown. */
    public void consumeBurst(DiskInfo disk) {
        disks.consumeBurst(disk.id());
        links.consumeBurst(disk.location().datacenter());
    }
}
