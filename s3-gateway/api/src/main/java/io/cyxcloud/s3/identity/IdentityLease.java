package io.cyxcloud.s3.identity;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds how long a gateway can miss a revocation. A reader that is cut off, or that follows a
 * deposed leader, gets no error: the topic only looks idle. One thread renews; any may check.
 */
final class IdentityLease {
    private static final Logger LOG = LoggerFactory.getLogger(IdentityLease.class);

    /** Leaves 90 s for a renewal, which is far longer than a failover. */
    private static final Duration LENGTH = Duration.ofMinutes(2);

    private static final Duration RENEW_AFTER = Duration.ofSeconds(30);

    private final Callable<Long> endOffset;
    private final LongSupplier clockNs;
    private volatile long confirmedNs;

    /** The end offset at {@link #askedNs}, which the reader has yet to reach; or -1. */
    private long wanted = -1;

    private long askedNs;
    private boolean hasWarned;

    IdentityLease(Callable<Long> endOffset, LongSupplier clockNs) {
        this.endOffset = endOffset;
        this.clockNs = clockNs;
        this.confirmedNs = clockNs.getAsLong();
    }

    boolean isValid() {
        return clockNs.getAsLong() - confirmedNs < LENGTH.toNanos();
    }

    /**
     * Renews the lease if that is due, and the events below an offset are all there were. Blocking.
     */
    void renew(long nextOffset) throws InterruptedException {
        long nowNs = clockNs.getAsLong();
        String obstacle = "the reader is at offset " + nextOffset;
        if (nowNs - (wanted < 0 ? confirmedNs : askedNs) >= RENEW_AFTER.toNanos()) {
            try {
                wanted = endOffset.call();
                askedNs = nowNs;
            } catch (InterruptedException e) {
                throw e;
            } catch (Exception e) {
                obstacle = e.toString();
            }
        }
        if (wanted >= 0 && nextOffset >= wanted) {
            confirmedNs = askedNs;
            wanted = -1;
            hasWarned = false;
        } else if (!isValid() && !hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "Cannot confirm that the users are current; only the root key is accepted: {}",
                    obstacle);
        }
    }
}
