package io.cyxcloud.console.core;

import io.cyxcloud.events.memory.BoundedMaps;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Console sessions. A session expires at a fixed time regardless of use. At a limit, the oldest
 * session ends; each owner has its own limit, so that one user cannot sign out the others.
 * Thread-safe.
 */
public final class Sessions {
    /**
     * A session. It holds a key, not permissions, so a revoked key or changed policy applies at
     * once.
     *
     * @param sessionToken the token of a temporary key; otherwise null
     * @param csrfToken must accompany every request that changes something
     * @param expiresMs Unix ms
     */
    public record Login(
            String ownerId,
            String accessKey,
            String secret,
            @Nullable String sessionToken,
            String csrfToken,
            long expiresMs) {
        /** Omits the secrets. */
        @Override
        public String toString() {
            return "Login[" + accessKey + "]";
        }
    }

    private final int perOwnerMax;
    private final SequencedMap<String, Login> sessions;

    public Sessions(int sessionsMax, int perOwnerMax) {
        this.perOwnerMax = perOwnerMax;
        this.sessions = BoundedMaps.fifo(sessionsMax);
    }

    /** Starts a session under an unguessable token. */
    public synchronized void begin(String token, Login login) {
        sessions.reversed().entrySet().stream()
                .filter(other -> other.getValue().ownerId().equals(login.ownerId()))
                .skip(perOwnerMax - 1L)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(sessions::remove);
        sessions.put(token, login);
    }

    /** Returns a session, or empty if it is unknown or has expired. */
    public synchronized Optional<Login> find(String token, long nowMs) {
        Login login = sessions.get(token);
        if (login != null && login.expiresMs() <= nowMs) {
            sessions.remove(token);
            return Optional.empty();
        }
        return Optional.ofNullable(login);
    }

    public synchronized void end(String token) {
        sessions.remove(token);
    }
}
