package io.cyxcloud.s3.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class BucketCacheTest {
    private final AtomicLong nowNs = new AtomicLong();
    private final BucketCache<String> cache = new BucketCache<>(10, nowNs::get);

    private String load(String value, Duration loadTime) {
        nowNs.addAndGet(loadTime.toNanos());
        return value;
    }

    @Test
    void aValueExpiresTwoSecondsAfterItsLoadStarted() {
        assertThat(cache.get("b", () -> load("old", Duration.ofSeconds(1)))).isEqualTo("old");
        nowNs.set(Duration.ofSeconds(2).toNanos() - 1);
        assertThat(cache.get("b", () -> "new")).isEqualTo("old");
        nowNs.incrementAndGet();
        assertThat(cache.get("b", () -> "new")).isEqualTo("new");
    }

    @Test
    void aLoadThatOutlastsTheTtlIsNotReused() {
        assertThat(cache.get("b", () -> load("old", Duration.ofSeconds(3)))).isEqualTo("old");
        assertThat(cache.get("b", () -> "new")).isEqualTo("new");
    }

    @Test
    void invalidationTakesEffectImmediately() {
        assertThat(cache.get("b", () -> "old")).isEqualTo("old");
        cache.invalidate("b");
        assertThat(cache.get("b", () -> "new")).isEqualTo("new");
    }

    @Test
    void aLoadThatOverlapsAnInvalidationIsNotReused() {
        var _ =
                cache.get(
                        "b",
                        () -> {
                            cache.invalidate("b");
                            return "old";
                        });
        assertThat(cache.get("b", () -> "new")).isEqualTo("new");
    }
}
