package io.cyxcloud.placement.api;

import io.cyxcloud.placement.api.query.MetadataQuery;
import io.cyxcloud.placement.api.query.MetadataResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Delivers a query to the owner of its partition, in this process or over the network. Calls block.
 * Thread-safe.
 */
public interface MetadataRoute extends AutoCloseable {
    /**
     * Sends a query and waits at most {@code within}. If no owner responds, returns {@link
     * MetadataResponse.NotOwnerResponse} or {@link MetadataResponse.UnavailableResponse}.
     */
    MetadataResponse query(MetadataQuery query, Duration within);

    /**
     * Works like {@link #query} but accepts a stale response. The instance responds from its
     * current state and needs neither the event log nor current ownership of the partition. Queries
     * for a command's outcome still wait for it.
     */
    default MetadataResponse queryStaleOk(MetadataQuery query, Duration within) {
        return query(query, within);
    }

    /**
     * Starts the wait of {@link #query} for a small query without blocking. The future completes
     * with a supplier that reads the response without waiting, or fails if the partition will never
     * catch up. A caller that gives up must cancel it. Returns empty for queries that need a thread
     * that can block.
     */
    default Optional<CompletableFuture<Supplier<MetadataResponse>>> whenCurrent(
            MetadataQuery query) {
        return Optional.empty();
    }

    /**
     * Returns the response to a query whose wait is over, or null if that would require reading a
     * store. Safe to call on any thread, including an event loop.
     */
    default @Nullable MetadataResponse cachedResponse(MetadataQuery query) {
        return null;
    }

    @Override
    void close();
}
