package io.cyxcloud.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.api.Route;
import io.cyxcloud.events.audit.AuditEvent;
import io.cyxcloud.events.audit.AuditedCall;
import io.cyxcloud.events.log.AuditLog;
import io.cyxcloud.runtime.json.Secret;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.protocol.core.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class LogAuditTrailTest {
    record Change(String name, @Secret String secretKey) {}

    private static final Endpoint<Change, None> CHANGE =
            Endpoint.post(
                    "change", "/change", "admin:Change", Change.class, None.class, "Changes.");
    private static final Credential ROOT =
            Credential.root("ROOTKEY", "secret", "ab".repeat(32), "root");

    private final List<AuditEvent> events = new ArrayList<>();
    private final List<Integer> eventsAtChange = new ArrayList<>();
    private boolean down;
    private final AuditLog log =
            new AuditLog(
                    event ->
                            down
                                    ? CompletableFuture.failedFuture(
                                            new IllegalStateException("no broker"))
                                    : CompletableFuture.completedFuture(events.add(event)),
                    () -> 0);
    private final AdminService service =
            new AdminService(
                    List.of(
                            Route.of(
                                    CHANGE,
                                    (_, change) -> {
                                        if (change.name().isEmpty()) {
                                            throw AdminException.invalid("no name");
                                        }
                                        eventsAtChange.add(events.size());
                                        return None.VALUE;
                                    })),
                    new LogAuditTrail(() -> log));

    private static Caller caller(Credential credential) {
        return new Caller(
                credential,
                Caller.Origin.ACCESS_KEY,
                new Peer("192.0.2.1", true),
                Caller.operator().head(),
                "request",
                0,
                UnaryOperator.identity());
    }

    private void change(Caller caller, String name) throws Exception {
        var _ = service.call(caller, CHANGE, () -> new Change(name, "hidden"));
    }

    @Test
    void recordsTheCallerBeforeTheChangeAndTheOutcomeAfterIt() throws Exception {
        change(caller(ROOT), "a");
        AuditedCall call =
                new AuditedCall(
                        "request",
                        "root",
                        ROOT.arn(),
                        "ROOTKEY",
                        "access-key",
                        "192.0.2.1",
                        "change",
                        "admin:Change");
        String request = "{\"name\":\"a\",\"secretKey\":\"(secret)\"}";
        assertThat(events)
                .containsExactly(
                        new AuditEvent.ChangeStarted(call, request),
                        new AuditEvent.ChangeFinished(call, request, 200, ""));
        assertThat(eventsAtChange).containsExactly(1);
    }

    @Test
    void recordsFailuresAndDenials() {
        assertThatThrownBy(() -> change(caller(ROOT), "")).hasMessage("no name");
        assertThat(events.getLast()).extracting("status", "error").containsExactly(400, "no name");
        Credential alice = Credential.user("ALICEKEY", "secret", "cd".repeat(32), "alice", "Alice");
        assertThatThrownBy(() -> change(caller(alice), "a")).hasMessageContaining("not allowed");
        assertThat(events.getLast())
                .isInstanceOf(AuditEvent.ChangeDenied.class)
                .extracting("call.principal")
                .isEqualTo("alice");
    }

    @Test
    void onlyAnOperatorWithACertificateChangesAnythingWhileTheLogIsDown() throws Exception {
        down = true;
        assertThatThrownBy(() -> change(caller(ROOT), "a"))
                .isInstanceOfSatisfying(
                        AdminException.class, e -> assertThat(e.status()).isEqualTo(503));
        assertThat(eventsAtChange).isEmpty();
        change(Caller.operator(), "a");
        assertThat(eventsAtChange).hasSize(1);
    }
}
