package io.cyxcloud.runtime.process;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs a few blocking calls at the same time, each on a platform thread, so that they may wait for
 * disks. Thread-safe.
 */
public final class Parallel {
    private Parallel() {}

    /**
     * Returns the results in the order of the inputs. An interrupt does not end the wait.
     *
     * @throws java.util.concurrent.CompletionException if a call throws
     */
    public static <T, R> List<R> map(List<T> inputs, Function<T, R> call) {
        List<CompletableFuture<R>> results =
                inputs.stream()
                        .map(input ->
                                CompletableFuture.supplyAsync(
                                        () -> call.apply(input),
                                        Thread.ofPlatform().daemon()::start))
                        .toList();
        return results.stream().map(CompletableFuture::join).toList();
    }

    /** Like {@link #map}, for calls without a result. */
    public static <T> void forEach(List<T> inputs, Consumer<T> call) {
        var _ =
                map(
                        inputs,
                        input -> {
                            call.accept(input);
                            return input;
                        });
    }
}
