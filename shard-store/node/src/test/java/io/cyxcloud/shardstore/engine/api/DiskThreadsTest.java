package io.cyxcloud.shardstore.engine.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

final class DiskThreadsTest {
    @Test
    void tasksThatHangDelayNoOthers() {
        Set<Thread> started = ConcurrentHashMap.newKeySet();
        CompletableFuture<Void> thawed = new CompletableFuture<>();
        try (var disks = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int disk = 0; disk < 50; disk++) {
                var _ =
                        disks.submit(() -> {
                            DiskThreads.run(() -> {
                                started.add(Thread.currentThread());
                                thawed.join();
                            });
                            return true;
                        });
            }
            try {
                await().until(() -> started.size() == 50);
            } finally {
                thawed.complete(null);
            }
        }
        assertThat(started).noneMatch(Thread::isVirtual);
    }

    @Test
    void anIdlePoolHasNoThread() throws Exception {
        try (var pool = DiskThreads.pool("idle", 1, 1)) {
            Thread first = pool.submit(Thread::currentThread).get();
            assertThat(first.join(Duration.ofMinutes(1))).isTrue();
            assertThat(pool.submit(Thread::currentThread).get()).isNotSameAs(first);
        }
    }
}
