package io.cyxcloud.runtime.process;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Bounds blocking calls on a socket by closing it. Thread-safe. */
public final class SocketDeadlines {
    private SocketDeadlines() {}

    /** Closes a socket after a time, unless the returned future has been completed by then. */
    public static CompletableFuture<Boolean> closeAfter(Closeable socket, Duration timeout) {
        CompletableFuture<Boolean> finished = new CompletableFuture<>();
        var _ =
                finished.completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
                        .thenAccept(inTime -> {
                            if (!inTime) {
                                closeQuietly(socket);
                            }
                        });
        return finished;
    }

    /** Closes a socket that has no buffered output. */
    public static void closeQuietly(Closeable socket) {
        try {
            socket.close();
        } catch (IOException _) {
            // The descriptor is released anyway.
        }
    }
}
