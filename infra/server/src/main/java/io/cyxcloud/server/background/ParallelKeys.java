package io.cyxcloud.server.background;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Works on several keys at a time. */
public final class ParallelKeys {
    private static final int KEYS_IN_FLIGHT = 16;

    /** The work for one key. */
    public interface Step {
        void run(String key) throws IOException;
    }

    private ParallelKeys() {}

    /** Returns when all steps have ended. A failure or an interrupt stops the remaining ones. */
    public static void forEach(Collection<String> names, Step step) throws IOException {
        try (ExecutorService threads =
                Executors.newFixedThreadPool(
                        KEYS_IN_FLIGHT, Thread.ofVirtual().name("copy").factory())) {
            List<Future<String>> results =
                    names.stream()
                            .map(key ->
                                    threads.submit(() -> {
                                        step.run(key);
                                        return key;
                                    }))
                            .toList();
            try {
                for (Future<String> result : results) {
                    result.get();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException();
            } catch (ExecutionException e) {
                switch (e.getCause()) {
                    case IOException failure -> throw failure;
                    case RuntimeException failure -> throw failure;
                    case null, default -> throw new IllegalStateException(e);
                }
            } finally {
                threads.shutdownNow();
            }
        }
    }
}
