package io.cyxcloud.infra.console.core;

import io.cyxcloud.events.memory.BoundedMaps;
import java.util.Map;
import java.util.Optional;

/**
 * Who has signed in. A session ends after a fixed time, used or not, and the oldest gives way when
 * there are too many. Thread-safe.
 */
public final class Sessions {
    private final long lifeMs;
    private final Map<String, Session> sessions;

    private record Session(Sight sight, long endMs) {}

    /**
     * None yet.
     *
     * @param lifeMs how long each lasts, ms
     */
    public Sessions(int sessionsMax, long lifeMs) {
        this.lifeMs = lifeMs;
        this.sessions = BoundedMaps.fifo(sessionsMax);
    }

    /**
     * Begins one.
     *
     * @param token nobody can guess
     */
    public synchronized void begin(String token, Sight sight, long nowMs) {
        sessions.put(token, new Session(sight, nowMs + lifeMs));
    }

    /** What it is shown; empty when there is no such session, or no more. */
    public synchronized Optional<Sight> sight(String token, long nowMs) {
        Session session = sessions.get(token);
        if (session != null && session.endMs <= nowMs) {
            sessions.remove(token);
            session = null;
        }
        return Optional.ofNullable(session).map(Session::sight);
    }

    public synchronized void end(String token) {
        sessions.remove(token);
    }
}
