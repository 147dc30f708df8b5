package io.cyxcloud.s3.auth.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RequestRateLimiterTest {
    /** Starts just before {@link System#nanoTime} overflows. */
    private static final long START_NS = Long.MAX_VALUE - 10;

    private static int admitted(RequestRateLimiter rates, String key, int count, long nowNs) {
        int admitted = 0;
        for (int i = 0; i < count; i++) {
            try {
                rates.admit(key, nowNs);
                admitted++;
            } catch (S3Exception e) {
                assertThat(e.error()).isEqualTo(S3Error.SLOW_DOWN);
            }
        }
        return admitted;
    }

    @Test
    void allowsBurstOfOneSecond() {
        RequestRateLimiter rates = new RequestRateLimiter(10);
        assertThat(admitted(rates, "a", 100, START_NS)).isEqualTo(10);
        assertThat(admitted(rates, "b", 100, START_NS)).isEqualTo(10);
        long laterNs = START_NS + TimeUnit.MILLISECONDS.toNanos(300);
        assertThat(admitted(rates, "a", 100, laterNs)).isEqualTo(3);
        long muchLaterNs = START_NS + TimeUnit.HOURS.toNanos(1);
        assertThat(admitted(rates, "a", 100, muchLaterNs)).isEqualTo(10);
    }

    @Test
    void zeroMeansUnlimited() {
        assertThat(admitted(new RequestRateLimiter(0), "a", 1_000, START_NS)).isEqualTo(1_000);
    }
}
