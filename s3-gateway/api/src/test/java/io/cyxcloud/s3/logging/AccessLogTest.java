package io.cyxcloud.s3.logging;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.access.AccessRecord;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class AccessLogTest {
    private final List<String> written = new CopyOnWriteArrayList<>();

    @Test
    void everyRequestIsWrittenInOrderByTheTimeItIsClosed() {
        AccessLog log = new AccessLog(this::write);
        IntStream.range(0, 5_000).forEach(i -> log.onCompleted(request("r" + i)));
        log.close();
        assertThat(written).hasSize(5_000).startsWith("r0", "r1").endsWith("r4999");
        assertThat(log.lostCount()).isZero();
    }

    @Test
    void hangingLogBlocksNoRequestAndCountsLosses() {
        CountDownLatch hanging = new CountDownLatch(1);
        AccessLog log =
                new AccessLog(request -> {
                    try {
                        hanging.await();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                    return write(request);
                });
        int more = 100;
        // The writer may already hold one record.
        IntStream.range(0, AccessLog.QUEUED_MAX + 1 + more)
                .forEach(i -> log.onCompleted(request("r" + i)));
        assertThat(log.lostCount()).isBetween((long) more, more + 1L);
        hanging.countDown();
        log.close();
        assertThat(written.size() + log.lostCount()).isEqualTo(AccessLog.QUEUED_MAX + 1 + more);
    }

    @Test
    void countsFailedAppends() {
        AccessLog log =
                new AccessLog(_ -> CompletableFuture.failedFuture(new IllegalStateException()));
        log.onCompleted(request("r"));
        log.close();
        assertThat(log.lostCount()).isEqualTo(1);
    }

    private CompletableFuture<?> write(AccessRecord request) {
        written.add(request.requestId());
        return CompletableFuture.completedFuture(null);
    }

    private static AccessRecord request(String id) {
        return new AccessRecord(
                id,
                1,
                2,
                "GET",
                "get_object",
                "b",
                "k",
                "/b/k",
                200,
                "",
                false,
                0,
                3,
                "o",
                "a",
                "127.0.0.1",
                false,
                "test",
                4,
                "",
                "");
    }
}
