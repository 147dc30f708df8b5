package io.cyxcloud.s3.http;

/** The server's fixed limits. {@link io.cyxcloud.s3.config.GatewayConfig} has the others. */
final class ServerLimits {
    /** At most eight buffers of 64 KiB are queued between the event loop and the handler. */
    static final int BODY_BUFFERS_MAX = 8;

    static final int BODY_BUFFER_BYTES_MAX = 64 << 10;

    /** Vert.x keeps reading a paused HTTP/1.1 request until it holds 16 buffers. */
    static final long UNREAD_BYTES_MAX = 16L * BODY_BUFFER_BYTES_MAX;

    /** The maximum number of response bytes queued on the connection but not yet sent. */
    static final int RESPONSE_BYTES_PENDING_MAX = 512 << 10;

    /**
     * The idle timeout of TLS connections. An HTTP/2 connection is neither counted nor timed until
     * it sends its settings, so it needs this fallback. The value exceeds any legitimate pause in a
     * request.
     */
    static final int SILENCE_SECONDS_MAX = 600;

    /** The maximum number of concurrent requests per HTTP/2 connection. */
    static final int HTTP2_STREAMS_MAX = 64;

    /**
     * The HTTP/2 stream window, equal to the HTTP/1.1 body buffer. The connection window covers all
     * streams, so an unread request cannot block another. {@link AdmissionControl} limits the total
     * number of requests.
     */
    static final int HTTP2_WINDOW_BYTES = BODY_BUFFERS_MAX * BODY_BUFFER_BYTES_MAX;

    /**
     * How much of an unwanted body is drained before the connection is closed. A client that is
     * still sending at the close may lose the response, and over TLS always does.
     */
    static final long DISCARDED_BYTES_MAX = 16L << 20;

    /** The time limit for draining, with allowance for a busy machine. */
    static final int DISCARD_MS_MAX = 10_000;

    /** The longest wait for the client's next bytes while draining. */
    static final int DISCARD_SILENCE_MS_MAX = 2_000;

    private ServerLimits() {}
}
