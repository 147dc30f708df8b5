package io.cyxcloud.server.console.http;

/** Resource limits of the console server. */
final class ConsoleLimits {
    static final int CONNECTIONS_MAX = 100;

    /** Further concurrent requests get 503. */
    static final int REQUESTS_IN_FLIGHT_MAX = 16;

    static final int SESSIONS_MAX = 64;
    static final long SESSION_MS = 8 * 3_600_000L;

    /** Failed sign-in attempts allowed per address per minute. */
    static final int FAILURES_MAX = 10;

    static final int HEADER_BYTES_MAX = 16 << 10;

    /** About ten times the size of a key pair in JSON. */
    static final int BODY_BYTES_MAX = 2 << 10;

    /** Idle connections are closed after this time. Event streams send keepalives more often. */
    static final int IDLE_SECONDS_MAX = 60;

    static final int STREAM_KEEPALIVE_MS = 10_000;

    /** Events (about 1 KiB each) buffered for a slow reader before it is disconnected. */
    static final int EVENTS_PENDING_MAX = 1_000;

    private ConsoleLimits() {}
}
