package io.cyxcloud.ingest.read;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.ingest.core.ShardRange;
import io.netty.buffer.ByteBuf;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The shard reads of one fetch. One thread starts them and waits for them. It is woken once for all
 * reads that succeed in time, not once for each. The monitor guards the responses.
 */
final class ShardReads {
    /** A read in flight. {@code late} is set once it has taken long enough to be hedged. */
    static final class Read {
        final ShardRange range;
        final DiskInfo disk;
        private final CompletableFuture<ByteBuf> future;
        boolean late;

        private Read(ShardRange range, DiskInfo disk, CompletableFuture<ByteBuf> future) {
            this.range = range;
            this.disk = disk;
            this.future = future;
        }
    }

    /** Either the bytes of a read, which the receiver must release, or its failure. */
    record Response(Read read, @Nullable ByteBuf bytes, @Nullable Throwable failure) {}

    private final ChunkId chunk;
    private final ReaderDependencies parts;
    private final List<Read> inFlight = new ArrayList<>();
    private List<Response> responses = new ArrayList<>();
    private int awaitedCount = Integer.MAX_VALUE;
    private boolean failed;
    private boolean closed;
    private volatile long lastActivityNanos;

    ShardReads(ChunkId chunk, ReaderDependencies parts) {
        this.chunk = chunk;
        this.parts = parts;
    }

    /** Returns the reads whose responses {@link #await} has not returned. */
    List<Read> inFlight() {
        return inFlight;
    }

    void start(ShardRange range, DiskInfo disk) {
        long startNanos = System.nanoTime();
        lastActivityNanos = startNanos;
        ShardId shard = new ShardId(chunk, range.index());
        var future = parts.transport().get(disk, shard, range.offset(), range.length());
        Read read = new Read(range, disk, future);
        inFlight.add(read);
        var _ = future.whenComplete((bytes, e) -> arrive(new Response(read, bytes, e), startNanos));
    }

    private void arrive(Response response, long startNanos) {
        long nowNanos = System.nanoTime();
        if (response.bytes() != null) {
            parts.latency().recordLatency(nowNanos - startNanos);
        }
        synchronized (this) {
            if (!closed) {
                lastActivityNanos = nowNanos;
                responses.add(response);
                failed |= response.bytes() == null;
                if (failed || responses.size() >= awaitedCount) {
                    notifyAll();
                }
                return;
            }
        }
        ReferenceCountUtil.safeRelease(response.bytes());
    }

    /**
     * Blocks until the plan of the fetch may change, and returns the responses so far. That is when
     * all reads have ended, one has failed, or one has ended while another is late. If nothing
     * arrives for the hedge delay, the remaining reads become late.
     */
    synchronized List<Response> await() throws InterruptedException {
        int timelyCount = 0;
        for (Read read : inFlight) {
            timelyCount += read.late ? 0 : 1;
        }
        awaitedCount = timelyCount == inFlight.size() ? timelyCount : 1;
        long delayNanos = parts.latency().hedgeDelayNanos();
        while (!failed && responses.size() < awaitedCount) {
            long leftNanos = lastActivityNanos + delayNanos - System.nanoTime();
            if (timelyCount == 0) {
                wait(); // bounded by the transport's timeouts
            } else if (leftNanos > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
            } else {
                inFlight.forEach(read -> read.late = true);
                break;
            }
        }
        List<Response> arrived = responses;
        responses = new ArrayList<>();
        failed = false;
        for (Response response : arrived) {
            inFlight.remove(response.read());
        }
        return arrived;
    }

    /** Cancels the reads in flight and releases their bytes. Idempotent. */
    void close() {
        synchronized (this) {
            closed = true;
            for (Response response : responses) {
                ReferenceCountUtil.safeRelease(response.bytes());
            }
            responses.clear();
        }
        for (Read read : inFlight) {
            read.future.cancel(false);
        }
        inFlight.clear();
    }
}
