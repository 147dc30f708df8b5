package io.cyxcloud.runtime.config;

import java.time.Duration;

/** How quickly disk failures are detected. All processes of a cluster must use the same profile. */
public enum FailureDetectionProfile {
    /** Detects a failure within 10 s and tolerates pauses of 3 s. */
    NORMAL(Duration.ofSeconds(1), Duration.ofSeconds(5)),
    /** Detects a failure within 3 s. For machines and networks that never pause for a second. */
    FAST(Duration.ofMillis(250), Duration.ofSeconds(1));

    private final Duration heartbeatPeriod;
    private final Duration diskProbePeriod;

    FailureDetectionProfile(Duration heartbeatPeriod, Duration diskProbePeriod) {
        this.heartbeatPeriod = heartbeatPeriod;
        this.diskProbePeriod = diskProbePeriod;
    }

    /** Returns the interval between a disk's heartbeats. */
    public Duration heartbeatPeriod() {
        return heartbeatPeriod;
    }

    /** Returns the interval between checks that a disk is still accessible. */
    public Duration diskProbePeriod() {
        return diskProbePeriod;
    }
}
