package io.cyxcloud.console.http;

/** Resource limits of the console server. */
final class ConsoleLimits {
    static final int CONNECTIONS_MAX = 400;

    /** Further concurrent requests get 503. */
    static final int REQUESTS_IN_FLIGHT_MAX = 64;

    /** One user must not be able to block all others. */
    static final int REQUESTS_PER_OWNER_MAX = 24;

    static final int SESSIONS_MAX = 10_000;
    static final int SESSIONS_PER_OWNER_MAX = 32;
    static final long SESSION_MS = 8 * 3_600_000L;

    /** Failed sign-in attempts allowed per address per minute. */
    static final int FAILURES_MAX = 10;

    static final int HEADER_BYTES_MAX = 16 << 10;

    /** Fits the largest policy as an escaped JSON string. */
    static final int BODY_BYTES_MAX = 64 << 10;

    /**
     * Idle connections are closed after this time. It exceeds the longest wait of an admin request.
     */
    static final int IDLE_SECONDS_MAX = 180;

    static final int STREAM_KEEPALIVE_MS = 10_000;

    /** Events (about 1 KiB each) buffered for a slow reader before it is disconnected. */
    static final int EVENTS_PENDING_MAX = 1_000;

    private ConsoleLimits() {}
}
