package io.cyxcloud.tools.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CountDownLatch;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Tests that a failed task cannot be mistaken for a clean audit. */
class AuditWorkerPoolTest {
    @Test
    void propagatesErrorFromTask() {
        try (AuditWorkerPool workers = new AuditWorkerPool(Findings.perUse(), () -> {})) {
            workers.run(() -> {
                throw new StackOverflowError("deep");
            });
            assertThatThrownBy(workers::finish).isInstanceOf(StackOverflowError.class);
        }
    }

    @Test
    void failureStopsOtherTasks() {
        Findings findings = Findings.perUse();
        CountDownLatch stopped = new CountDownLatch(1);
        try (AuditWorkerPool workers = new AuditWorkerPool(findings, () -> {})) {
            workers.run(() -> {
                Awaitility.await().until(findings::shouldStop); // 10 s at most
                stopped.countDown();
            });
            workers.run(() -> {
                throw new IllegalStateException("broken");
            });
            assertThatThrownBy(workers::finish).isInstanceOf(IllegalStateException.class);
        }
        assertThat(stopped.getCount()).isZero();
        assertThat(findings.isFull()).as("stopped is not the same as full").isFalse();
    }
}
