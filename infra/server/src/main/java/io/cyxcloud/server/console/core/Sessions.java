package io.cyxcloud.server.console.core;

import io.cyxcloud.events.memory.BoundedMaps;
import java.util.Map;
import java.util.Optional;

/**
 * Console sessions. A session expires after a fixed time regardless of use, and the oldest is
 * evicted when the limit is reached. Thread-safe.
 */
public final class Sessions {
    private final long lifetimeMs;
    private final Map<String, Session> sessions;

    private record Session(ConsoleAccessLevel accessLevel, long expiresAtMs) {}

    /**
     * Creates an empty session table.
     *
     * @param lifetimeMs session lifetime in ms
     */
    public Sessions(int sessionsMax, long lifetimeMs) {
        this.lifetimeMs = lifetimeMs;
        this.sessions = BoundedMaps.fifo(sessionsMax);
    }

    /**
     * Starts a session.
     *
     * @param token an unguessable session token
     */
    public synchronized void begin(String token, ConsoleAccessLevel accessLevel, long nowMs) {
        sessions.put(token, new Session(accessLevel, nowMs + lifetimeMs));
    }

    /** Returns the session's access level, or empty if it is unknown or has expired. */
    public synchronized Optional<ConsoleAccessLevel> accessLevel(String token, long nowMs) {
        Session session = sessions.get(token);
        if (session != null && session.expiresAtMs <= nowMs) {
            sessions.remove(token);
            session = null;
        }
        return Optional.ofNullable(session).map(Session::accessLevel);
    }

    public synchronized void end(String token) {
        sessions.remove(token);
    }
}
