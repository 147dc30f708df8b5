package io.cyxcloud.placement.client;

import io.cyxcloud.events.query.MetadataAnswer;
import io.cyxcloud.events.query.MetadataQuery;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Delivers a query to the owner of its partition, in this process or over the network. Calls block. Thread-safe.
 */
public interface MetadataRoute extends AutoCloseable {
    /**
 * Sends a query and waits at most {@code within}. If no owner responds, returns {@link MetadataAnswer.NotOwnerAnswer} or {@link MetadataAnswer.UnavailableAnswer}.
 */
    MetadataAnswer ask(MetadataQuery query, Duration within);

    /**
 * Works like {@link #ask} but accepts a stale response. The instance responds from its current state and needs neither the event log nor current ownership of the partition. Queries for a command's outcome still wait for it.
 */
    default MetadataAnswer askStaleOk(MetadataQuery query, Duration within) {
        return ask(query, within);
    }

    /**
 * Starts the wait of {@link #ask} for a small query without blocking. The future completes with a supplier that reads the response without waiting, or fails if the partition will never catch up. A caller that gives up must cancel it. Returns empty for queries that need a thread that can block.
 */
    default Optional<CompletableFuture<Supplier<MetadataAnswer>>> whenCurrent(MetadataQuery query) {
        return Optional.empty();
    }

    /**
 * Returns the response to a query whose wait is over, or null if that would require reading a store. Safe to call on any thread, including an event loop.
 */
    default @Nullable MetadataAnswer atHand(MetadataQuery query) {
        return null;
    }

    @Override
    void close();
}
