package io.cyxcloud.s3.http;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.impl.HttpServerConnection;

/**
 * Closes a connection that has no request in flight and does not deliver a complete request head in
 * time, even if it keeps trickling bytes. Confined to the connection's event loop.
 */
final class ConnectionGuard {
    private static final long NO_TIMER = -1;

    private final Vertx vertx;
    private final HttpConnection connection;
    private long timer = NO_TIMER;
    private int inFlight;

    ConnectionGuard(Vertx vertx, HttpConnection connection) {
        this.vertx = vertx;
        this.connection = connection;
    }

    /** Closes the connection unless a request arrives within this time. */
    void startTimer(int withinMs) {
        timer =
                vertx.setTimer(
                        withinMs,
                        _ -> {
                            timer = NO_TIMER;
                            // HttpConnection.close() waits for queued output, which a client may
                            // never read.
                            var _ =
                                    ((HttpServerConnection) connection)
                                            .channelHandlerContext()
                                            .close();
                        });
    }

    /** Records the start of a request. */
    void begin() {
        inFlight++;
        stop();
    }

    /**
     * Records the end of a request. If none remains in flight, the next must arrive within this
     * time.
     */
    void end(int nextWithinMs) {
        inFlight--;
        if (inFlight == 0) {
            startTimer(nextWithinMs);
        }
    }

    /** Cancels the timer. */
    void stop() {
        if (timer != NO_TIMER) {
            vertx.cancelTimer(timer);
            timer = NO_TIMER;
        }
    }
}
