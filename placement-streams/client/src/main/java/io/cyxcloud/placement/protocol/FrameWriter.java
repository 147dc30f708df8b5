package io.cyxcloud.placement.protocol;

import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Writes frames from any thread on an event loop. Frames that arrive while the loop is busy are
 * written together, so the cost per frame falls as load rises. The queue is unbounded; callers must
 * limit it. Thread-safe.
 */
public final class FrameWriter {
    /** How long a single response waits to be batched with other pending responses. */
    private static final long LINGER_MS = 1;

    private final Context context;
    private final Consumer<Buffer> out;
    private final Queue<Buffer> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicBoolean lingerTimerSet = new AtomicBoolean();
    private final AtomicInteger pendingResponses = new AtomicInteger();
    private final Runnable sendSoon = this::sendSoon;
    private volatile boolean loopClosed;

    /**
     * Creates a writer.
     *
     * @param context the context on which {@code out} is called
     */
    public FrameWriter(Context context, Consumer<Buffer> out) {
        this.context = context;
        this.out = out;
    }

    /** Queues a query for sending. Returns false if the event loop has shut down. */
    @SuppressWarnings("ThreadPriorityCheck") // The yield affects only the batch size.
    public boolean sendQuery(QueryFrames.FrameHeader header, byte[] avro) {
        waiting.add(QueryFrames.frame(header, avro));
        if (Thread.currentThread().isVirtual()) {
            Thread.yield(); // Lets threads that were woken with this one add their queries.
        }
        sendSoon();
        return !loopClosed;
    }

    /**
     * Returns the callback that sends the response to a newly received query. It must be called
     * exactly once.
     */
    public Consumer<byte[]> responderFor(int number) {
        pendingResponses.incrementAndGet();
        return avro -> sendResponse(number, avro);
    }

    /**
     * Queues a response. It lingers briefly, because a fold publishes outcomes one at a time and a
     * packet per outcome would cost as much as the fold itself.
     */
    private void sendResponse(int number, byte[] avro) {
        waiting.add(QueryFrames.frame(QueryFrames.FrameHeader.forResponse(number), avro));
        if (pendingResponses.decrementAndGet() == 0 || WakeupBatch.isActive()) {
            WakeupBatch.atEnd(sendSoon);
        } else if (lingerTimerSet.compareAndSet(false, true)) {
            onLoop(_ -> context.owner().setTimer(LINGER_MS, _ -> drain(lingerTimerSet)));
        }
    }

    private void sendSoon() {
        if (!waiting.isEmpty() && scheduled.compareAndSet(false, true)) {
            onLoop(_ -> drain(scheduled));
        }
    }

    private void onLoop(Handler<Void> work) {
        try {
            context.runOnContext(work);
        } catch (RejectedExecutionException e) {
            loopClosed = true; // The connection closed with the event loop.
        }
    }

    private void drain(AtomicBoolean scheduledFlag) {
        scheduledFlag.set(false);
        Buffer all = Buffer.buffer();
        for (Buffer frame = waiting.poll(); frame != null; frame = waiting.poll()) {
            all.appendBuffer(frame);
        }
        if (all.length() > 0) {
            out.accept(all);
        }
    }
}
