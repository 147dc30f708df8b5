package io.cyxcloud.placement.query;

import java.util.concurrent.CompletableFuture;

/** Advances the log time of an object partition. Thread-safe. */
public interface LogTimeTicker {
    /** Appends an idle tick to an object partition and returns the record's offset. */
    CompletableFuture<Long> appendTick(int partition);
}
