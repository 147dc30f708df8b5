package io.cyxcloud.events.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.audit.AuditEvent;
import io.cyxcloud.events.audit.AuditEvent.ChangeDenied;
import io.cyxcloud.events.audit.AuditEvent.ChangeStarted;
import io.cyxcloud.events.audit.AuditedCall;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AuditLogTest {
    private final List<AuditEvent> events = new ArrayList<>();
    private long nowMs;
    private boolean down;
    private final AuditLog log =
            new AuditLog(
                    event ->
                            down
                                    ? CompletableFuture.failedFuture(
                                            new IllegalStateException("no broker"))
                                    : CompletableFuture.completedFuture(events.add(event)),
                    () -> nowMs);

    private static AuditedCall call(String name) {
        return new AuditedCall(
                "id", name, "arn:" + name, "key", "session", "::1", "drain", "admin:DrainDisk");
    }

    @Test
    void onlyTheStartOfAChangeFailsWhileTheLogIsDown() {
        ChangeStarted started = log.started(call("a"), "{}");
        down = true;
        log.finished(started, 200, "");
        log.denied(call("a"));
        assertThatThrownBy(() -> log.started(call("a"), "{}"))
                .isInstanceOf(LogUnavailableException.class)
                .hasMessage("no broker");
        down = false;
        log.denied(call("a"));
        assertThat(events).containsExactly(started, new ChangeDenied(call("a"), 1));
    }

    @Test
    void aLongRequestSaysHowMuchIsOmitted() {
        assertThat(log.started(call("a"), "x".repeat(AuditLog.TEXT_CHARS_MAX + 7)).request())
                .endsWith("x... (7 more characters)");
    }

    @Test
    void denialsAreLimitedPerCallerAndInTotalAndTheRestAreCounted() {
        for (int i = 0; i < AuditLog.DENIALS_PER_CALLER_MAX + 5; i++) {
            log.denied(call("a"));
        }
        log.denied(call("b"));
        assertThat(events)
                .hasSize(AuditLog.DENIALS_PER_CALLER_MAX + 1)
                .endsWith(new ChangeDenied(call("b"), 5));
        for (int i = 0; i < AuditLog.DENIALS_MAX; i++) {
            log.denied(call("user" + i));
        }
        assertThat(events).hasSize(AuditLog.DENIALS_MAX);
        nowMs += 60_000;
        log.denied(call("a"));
        assertThat(events)
                .endsWith(new ChangeDenied(call("a"), AuditLog.DENIALS_PER_CALLER_MAX + 1));
    }
}
