package io.cyxcloud.s3.auth.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AccessKeyLimiterTest {
    private static void rejected(AccessKeyLimiter limits, String key) {
        assertThatThrownBy(() -> limits.begin(key, 0))
                .isInstanceOfSatisfying(
                        S3Exception.class, e -> assertThat(e.error()).isEqualTo(S3Error.SLOW_DOWN));
    }

    @Test
    void finishedRequestFreesASlotForItsKey() {
        AccessKeyLimiter limits = new AccessKeyLimiter(0, 2);
        Runnable first = limits.begin("a", 0);
        Runnable second = limits.begin("a", 0);
        rejected(limits, "a");
        rejected(limits, "a");
        Runnable others = limits.begin("b", 0);
        first.run();
        Runnable third = limits.begin("a", 0);
        rejected(limits, "a");
        List.of(second, third, others).forEach(Runnable::run);
        var _ = limits.begin("a", 0);
        var _ = limits.begin("a", 0);
        rejected(limits, "a");
    }

    @Test
    void zeroMeansUnlimited() {
        AccessKeyLimiter limits = new AccessKeyLimiter(0, 0);
        List<Runnable> open = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            open.add(limits.begin("a", 0));
        }
        open.forEach(Runnable::run);
    }

    @Test
    void enforcesRateLimitIndependently() {
        AccessKeyLimiter limits = new AccessKeyLimiter(1, 0);
        limits.begin("a", 0).run();
        rejected(limits, "a");
    }
}
