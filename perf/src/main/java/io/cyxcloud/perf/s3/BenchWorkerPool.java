package io.cyxcloud.perf.s3;

import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Workers that run numbered operations, each on its own session, until all are done or {@link
 * #stop} is called. An operation is recorded only if it ends while {@link #measure} is on. Errors
 * are always recorded.
 */
final class BenchWorkerPool {
    /** One operation, which returns true if it was a GET. */
    interface Operation {
        boolean run(S3Session session, long number) throws IOException;
    }

    /** The delay after an error, which keeps workers from spinning on a server that is down. */
    private static final long ERROR_BACKOFF_NS = 50_000_000;

    private static final long IDLE = Long.MIN_VALUE;

    private final Operation operation;
    private final long operationCountMax;
    private final List<Worker> workers = new ArrayList<>();
    private final AtomicLong next = new AtomicLong();
    private final LongAdder done = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final CountDownLatch ended;
    private volatile boolean measuring;
    private volatile boolean stopped;
    private OptionalLong endNs = OptionalLong.empty();

    BenchWorkerPool(
            int size, Supplier<S3Session> sessions, long operationCountMax, Operation operation) {
        this.operation = operation;
        this.operationCountMax = operationCountMax;
        this.ended = new CountDownLatch(size);
        for (int i = 0; i < size; i++) {
            workers.add(new Worker(sessions.get()));
        }
    }

    void start() {
        for (Worker worker : workers) {
            Thread.ofPlatform().name("bench-worker-", 0).daemon(true).start(worker);
        }
    }

    void measure(boolean on) {
        measuring = on;
    }

    /**
     * Makes each worker exit when one of its operations ends after this {@link System#nanoTime}.
     * Call it before {@link #start}.
     */
    void stopAfter(long timeNs) {
        endNs = OptionalLong.of(timeNs);
    }

    /** Stops starting new operations. */
    void stop() {
        stopped = true;
    }

    /** Waits for all workers to exit, and returns false on timeout. */
    boolean await(long timeoutMs) throws InterruptedException {
        return ended.await(timeoutMs, TimeUnit.MILLISECONDS);
    }

    /** Fails requests that have taken longer than the limit. */
    void cancelOlderThan(long limitNs) {
        workers.forEach(worker -> worker.cancelOlderThan(limitNs));
    }

    /** Stops the workers and fails their in-flight requests. */
    void abort() {
        stopped = true;
        workers.forEach(Worker::abort);
    }

    /** Returns the number of operations started so far. */
    long startedCount() {
        return Math.min(next.get(), operationCountMax);
    }

    long doneCount() {
        return done.sum();
    }

    long failedCount() {
        return failed.sum();
    }

    /** Returns the combined counts of all workers. Call it after they have exited. */
    OperationStats tally() {
        OperationStats sum = new OperationStats();
        workers.forEach(worker -> sum.add(worker.tally));
        return sum;
    }

    static String kindOf(IOException failure) {
        return switch (failure) {
            case S3Failure s3 -> s3.kind();
            case ConnectException rejected -> "connection refused";
            case SocketTimeoutException slow -> "connect timeout";
            default -> "connection broken";
        };
    }

    private final class Worker implements Runnable {
        private final S3Session session;
        private final OperationStats tally = new OperationStats();
        private final AtomicLong startedNs = new AtomicLong(IDLE);
        private volatile boolean timedOut;

        Worker(S3Session session) {
            this.session = session;
        }

        @Override
        public void run() {
            try (session) {
                long number = next.getAndIncrement();
                while (!stopped && number < operationCountMax) {
                    runOne(number);
                    if (endNs.isPresent() && System.nanoTime() - endNs.getAsLong() >= 0) {
                        break;
                    }
                    number = next.getAndIncrement();
                }
            } catch (IOException closeFailed) {
                // No request was pending on the connection.
            } finally {
                ended.countDown();
            }
        }

        private void runOne(long number) throws IOException {
            long startNs = System.nanoTime();
            startedNs.set(startNs);
            try {
                boolean get = operation.run(session, number);
                done.increment();
                if (measuring) {
                    tally.success(get, System.nanoTime() - startNs);
                }
            } catch (IOException e) {
                if (!stopped || timedOut) {
                    failed.increment();
                    tally.error(timedOut ? "timeout" : kindOf(e));
                }
                timedOut = false;
                session.reset();
                LockSupport.parkNanos(ERROR_BACKOFF_NS);
            } finally {
                startedNs.set(IDLE);
            }
        }

        private void cancelOlderThan(long limitNs) {
            long since = startedNs.get();
            if (since != IDLE && System.nanoTime() - since > limitNs) {
                timedOut = true;
                closeQuietly(false);
            }
        }

        private void abort() {
            closeQuietly(true);
        }

        private void closeQuietly(boolean permanently) {
            try {
                if (permanently) {
                    session.abort();
                } else {
                    session.cancelRequest();
                }
            } catch (IOException alreadyBroken) {
                // The worker sees its request fail.
            }
        }
    }
}
