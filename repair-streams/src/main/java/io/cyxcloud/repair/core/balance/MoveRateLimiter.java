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

    /** Without a limit, a disk gets at least this: 2.8 MB/s, about 1 % of its throughput. */
    private static final long FLOOR_BYTES_PER_HOUR = 10_000_000_000L;

    /** Unthrottled it gets 1.1 GB/s, so that the disk and the repair budget set the pace. */
    private static final double IDLE_FACTOR = 400;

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

        void consume(K key, double bytes) {
            debtBytes.merge(key, bytes, Double::sum);
        }

        void consumeBurst(K key) {
            debtBytes.merge(key, burstBytes, Math::max);
        }
    }

    private final TokenBuckets<DiskId> disks;
    private final TokenBuckets<String> links;
    private final boolean followsLoad;
    private BackgroundThrottle latest = BackgroundThrottle.FULL;
    private long nowMs;

    /**
     * Creates a limiter with full buckets, at time 0.
     *
     * @param bytesPerHour limit per disk; 0 to follow the load
     * @param linkBytesPerHour limit per datacenter, inbound plus outbound
     */
    public MoveRateLimiter(long bytesPerHour, long linkBytesPerHour) {
        this.followsLoad = bytesPerHour == 0;
        this.disks = new TokenBuckets<>(followsLoad ? FLOOR_BYTES_PER_HOUR : bytesPerHour);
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
        latest = throttle;
        disks.advance(ms, followsLoad ? _ -> 1 : throttle::of);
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
        disks.consume(from.id(), bytes / speedup(from.id()));
        disks.consume(to.id(), bytes / speedup(to.id()));
        String sourceDatacenter = from.location().datacenter();
        String targetDatacenter = to.location().datacenter();
        if (!sourceDatacenter.equals(targetDatacenter)) {
            links.consume(sourceDatacenter, (double) bytes);
            links.consume(targetDatacenter, (double) bytes);
        }
    }

    /**
     * Returns a disk's rate as a multiple of its refill rate. The cube reaches the floor at an
     * eighth. Discounting each move leaves no large debt to repay when load returns.
     */
    private double speedup(DiskId disk) {
        return followsLoad ? Math.max(1, IDLE_FACTOR * Math.pow(latest.of(disk), 3)) : 1;
    }

    /** Empties the buckets of a disk whose recent moves are unknown. */
    public void consumeBurst(DiskInfo disk) {
        disks.consumeBurst(disk.id());
        links.consumeBurst(disk.location().datacenter());
    }
}
