package io.cyxcloud.console.http;

import io.cyxcloud.admin.api.EventStream;
import io.vertx.core.Context;
import io.vertx.core.http.HttpServerResponse;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Writes server-sent events to one browser without blocking the caller. If too many events are
 * pending, it closes the connection, and the browser may reconnect. Thread-safe; the response is
 * accessed only on its event loop.
 */
final class EventWriter implements EventStream.Listener {
    private final Context context;
    private final HttpServerResponse response;
    private final int pendingMax;
    private final Consumer<EventWriter> onDropped;
    private final AtomicInteger pending = new AtomicInteger();

    /**
     * Creates a writer.
     *
     * @param onDropped called on the event loop if the browser is too slow
     */
    EventWriter(
            Context context,
            HttpServerResponse response,
            int pendingMax,
            Consumer<EventWriter> onDropped) {
        this.onDropped = onDropped;
        this.context = context;
        this.response = response;
        this.pendingMax = pendingMax;
    }

    @Override
    public void onEvent(String event) {
        write("data: " + event + "\n\n");
    }

    @Override
    public boolean isBehind() {
        return pending.get() > pendingMax * 9 / 10;
    }

    /** Sends an SSE comment so that the connection does not time out as idle. */
    void keepAlive() {
        write(": here\n\n");
    }

    @Override
    public void onEnd() {
        context.runOnContext(_ -> {
            if (!response.ended() && !response.closed()) {
                var _ = response.end();
            }
        });
    }

    private void write(String text) {
        int waiting = pending.incrementAndGet();
        if (waiting > pendingMax) {
            if (waiting == pendingMax + 1) {
                context.runOnContext(_ -> {
                    onDropped.accept(this);
                    // This is queued behind the stalled writes; the idle timeout then closes the
                    // connection.
                    response.reset();
                });
            }
            return;
        }
        context.runOnContext(_ -> {
            if (response.ended() || response.closed()) {
                return;
            }
            var _ = response.write(text).onComplete(_ -> pending.decrementAndGet());
        });
    }
}
