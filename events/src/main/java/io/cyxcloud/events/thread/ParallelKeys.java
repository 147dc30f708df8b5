package io.cyxcloud.events.thread;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

/** Works on several keys at a time. */
public final class ParallelKeys {
    private static final int KEYS_IN_FLIGHT = 16;

    /** The work for one key. */
    public interface Step<T> {
        void run(T item) throws IOException;
    }

    private ParallelKeys() {}

    /** Returns when all steps have ended. A failure or an interrupt stops the remaining ones. */
    public static void forEach(Collection<String> names, Step<String> step) throws IOException {
        forEach(names, KEYS_IN_FLIGHT, step);
    }

    /** Does the same for any items, such as the parts of an object. */
    public static <T> void forEach(Collection<T> items, int inFlightMax, Step<T> step)
            throws IOException {
        try (ExecutorService threads =
                Executors.newFixedThreadPool(
                        inFlightMax, Thread.ofVirtual().name("copy").factory())) {
            List<Future<T>> results =
                    items.stream()
                            .map(item ->
                                    threads.submit(() -> {
                                        step.run(item);
                                        return item;
                                    }))
                            .toList();
            try {
                for (Future<T> result : results) {
                    result.get();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException();
            } catch (ExecutionException e) {
                switch (e.getCause()) {
                    case IOException failure -> throw failure;
                    case RuntimeException failure -> throw failure;
                    case Error failure -> throw failure;
                    case null, default -> throw new IllegalStateException(e);
                }
            } finally {
                threads.shutdownNow();
            }
        }
    }

    /** Like {@link #forEach}, for any number of items: each is read when a thread is free. */
    public static <T> void drain(Iterable<T> items, int inFlightMax, Step<T> step)
            throws IOException {
        Iterator<T> rest = items.iterator();
        AtomicBoolean hasEnded = new AtomicBoolean();
        forEach(
                Collections.nCopies(inFlightMax, step),
                inFlightMax,
                work -> {
                    try {
                        while (true) {
                            T item;
                            synchronized (rest) {
                                if (hasEnded.get() || !rest.hasNext()) {
                                    return;
                                }
                                item = rest.next();
                            }
                            if (Thread.currentThread().isInterrupted()) {
                                throw new InterruptedIOException();
                            }
                            work.run(item);
                        }
                    } finally {
                        hasEnded.set(true);
                    }
                });
    }

    /** Waits for slots that the steps of several callers share. */
    public static void acquire(Semaphore slots, int count) throws InterruptedIOException {
        try {
            slots.acquire(count);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }
}
