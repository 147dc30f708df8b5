package io.cyxcloud.s3.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

class SingleFlightCacheTest {
    private final AtomicLong nowNs = new AtomicLong();
    private final AtomicInteger loadCount = new AtomicInteger();
    private final SingleFlightCache<Integer> cache =
            new SingleFlightCache<>(10, Duration.ofNanos(5), nowNs::get);

    private int slowLoad() {
        nowNs.addAndGet(100);
        return loadCount.incrementAndGet();
    }

    @Test
    void theTtlStartsWhenTheLoadEnds() {
        assertThat(cache.of("k", this::slowLoad)).isEqualTo(1);
        nowNs.addAndGet(4);
        assertThat(cache.of("k", this::slowLoad)).isEqualTo(1);
        nowNs.addAndGet(1);
        assertThat(cache.of("k", this::slowLoad)).isEqualTo(2);
    }

    @Test
    void aSecondCallerWaitsForTheLoadInFlight() throws InterruptedException {
        AtomicInteger seen = new AtomicInteger();
        Thread second = new Thread(() -> seen.set(cache.of("k", this::slowLoad)));
        int first =
                cache.of(
                        "k",
                        () -> {
                            second.start();
                            Awaitility.await()
                                    .until(() -> second.getState() == Thread.State.WAITING);
                            return slowLoad();
                        });
        second.join();
        assertThat(seen).hasValue(first);
        assertThat(loadCount).hasValue(1);
    }

    @Test
    void rethrowsFailureWithoutCachingIt() {
        RuntimeException failure = new IllegalStateException();
        assertThatThrownBy(() ->
                        cache.of(
                                "k",
                                () -> {
                                    throw failure;
                                }))
                .isSameAs(failure);
        assertThat(cache.of("k", this::slowLoad)).isEqualTo(1);
    }
}
