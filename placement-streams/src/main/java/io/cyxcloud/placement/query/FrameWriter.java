package io.cyxcloud.placement.query;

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
 * Sends frames of any thread from an event loop. Those that come while the loop is busy go
 * together: the busier it is, the less each costs. How many may wait is its users' to bound.
 * Thread-safe.
 */
public final class FrameWriter {
    /** How long an answer that comes alone waits for others that are due. */
    private static final long COMPANY_MS_MAX = 1;

    private final Context context;
    private final Consumer<Buffer> out;
    private final Queue<Buffer> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicBoolean timed = new AtomicBoolean();
    private final AtomicInteger unanswered = new AtomicInteger();
    private final Runnable sendSoon = this::sendSoon;
    private volatile boolean ended;

    /**
     * Begins.
     *
     * @param context where {@code out} is called
     */
    public FrameWriter(Context context, Consumer<Buffer> out) {
        this.context = context;
        this.out = out;
    }

    /** Sends a question soon; returns whether, because the event loop may have ended. */
    @SuppressWarnings("ThreadPriorityCheck") // only the size of batches depends on the yield
    public boolean question(QueryFrames.Head head, byte[] avro) {
        waiting.add(QueryFrames.frame(head, avro));
        if (Thread.currentThread().isVirtual()) {
            Thread.yield(); // those that were woken with this one may have questions, too
        }
        sendSoon();
        return !ended;
    }

    /** What sends the answer to a question that has just come; to be called once. */
    Consumer<byte[]> answerTo(int number) {
        unanswered.incrementAndGet();
        return avro -> answer(number, avro);
    }

    /** A fold tells outcomes one by one, and a packet for each would cost as much as it does. */
    private void answer(int number, byte[] avro) {
        waiting.add(QueryFrames.frame(QueryFrames.Head.answer(number), avro));
        if (unanswered.decrementAndGet() == 0 || Burst.isUnderWay()) {
            Burst.atEnd(sendSoon);
        } else if (timed.compareAndSet(false, true)) {
            onLoop(_ -> context.owner().setTimer(COMPANY_MS_MAX, _ -> drain(timed)));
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
            ended = true; // and with the loop the connection
        }
    }

    private void drain(AtomicBoolean promise) {
        promise.set(false);
        Buffer all = Buffer.buffer();
        for (Buffer frame = waiting.poll(); frame != null; frame = waiting.poll()) {
            all.appendBuffer(frame);
        }
        if (all.length() > 0) {
            out.accept(all);
        }
    }
}
