package io.cyxcloud.console.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.admin.events.EventFilter;
import io.cyxcloud.events.json.Json;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ConsoleRulesTest {
    private static final long T = 1_800_000_000_000L;

    @Test
    void sessionEndsOnExpiryOrSignOut() {
        Sessions sessions = new Sessions(10, 10);
        sessions.begin("a", login("alice"));
        sessions.begin("b", login("alice"));
        assertThat(sessions.find("a", T + 999)).isPresent();
        assertThat(sessions.find("a", T + 1_000)).isEmpty();
        sessions.end("b");
        assertThat(sessions.find("b", T)).isEmpty();
        assertThat(sessions.find("never", T)).isEmpty();
    }

    @Test
    void aUserEvictsOnlyItsOwnOldestSessions() {
        Sessions sessions = new Sessions(3, 2);
        sessions.begin("bob", login("bob"));
        for (String token : List.of("a", "b", "c", "d")) {
            sessions.begin(token, login("alice"));
        }
        assertThat(List.of("bob", "a", "b", "c", "d"))
                .filteredOn(token -> sessions.find(token, T).isPresent())
                .containsExactly("bob", "c", "d");
    }

    private static Sessions.Login login(String owner) {
        return new Sessions.Login(owner, "KEY", "secret", null, "csrf", T + 1_000);
    }

    @Test
    void limitsFailuresPerMinute() {
        SignInLimiter attempts = new SignInLimiter(2);
        attempts.recordFailure("here", T);
        assertThat(attempts.isAllowed("here", T + 1)).isTrue();
        attempts.recordFailure("here", T + 1);
        assertThat(attempts.isAllowed("here", T + 2)).isFalse();
        assertThat(attempts.isAllowed("elsewhere", T + 2)).isTrue();
        assertThat(attempts.isAllowed("here", T + 60_000)).isTrue();
    }

    @Test
    void evictsOldestAddress() {
        SignInLimiter attempts = new SignInLimiter(1);
        attempts.recordFailure("first", T);
        for (int i = 0; i < SignInLimiter.ADDRESSES_MAX; i++) {
            attempts.recordFailure("address-" + i, T);
        }
        assertThat(attempts.isAllowed("first", T)).isTrue();
        assertThat(attempts.isAllowed("address-0", T)).isFalse();
    }

    @Test
    void filterMatchesTopicsAndExactValues() throws Exception {
        JsonNode event =
                Json.MAPPER.readTree(
                        "{\"shard\":{\"chunk\":7},\"disk\":\"dc1-n1\",\"all\":[\"x\"]}");
        assertThat(filter(Set.of(Set.of("dc1-n1"))).matches(event)).isTrue();
        assertThat(filter(Set.of(Set.of("dc1-n"))).matches(event)).isFalse();
        assertThat(filter(Set.of(Set.of("none", "x"))).matches(event)).isTrue();
        assertThat(filter(Set.of(Set.of("x"), Set.of("y"))).matches(event)).isFalse();
        assertThat(filter(Set.of()).matches(event)).isTrue();
        assertThat(filter(Set.of()).includesTopic("cyx.disk-events")).isTrue();
        assertThat(filter(Set.of()).includesTopic("cyx.heartbeats")).isFalse();
        assertThat(filter(Set.of()).includesTopic("cyx.access-log")).isFalse();
        EventFilter heartbeats = new EventFilter(Set.of("cyx.heartbeats"), Set.of());
        assertThat(heartbeats.includesTopic("cyx.heartbeats")).isTrue();
        assertThat(heartbeats.includesTopic("cyx.disk-events")).isFalse();
    }

    private static EventFilter filter(Set<Set<String>> terms) {
        return new EventFilter(Set.of(), terms);
    }
}
