package io.cyxcloud.events.log;

import java.time.Duration;

/** Measures how long appends have been in flight without any acknowledgement. Thread-safe. */
final class AppendProgress {
    private int inFlightCount;
    private long progressNs;

    synchronized void began(long nowNs) {
        if (inFlightCount++ == 0) {
            progressNs = nowNs;
        }
    }

    synchronized void ended(long nowNs, boolean acknowledged) {
        inFlightCount--;
        if (acknowledged) {
            progressNs = nowNs;
        }
    }

    synchronized Duration stall(long nowNs) {
        return Duration.ofNanos(inFlightCount == 0 ? 0 : nowNs - progressNs);
    }
}
