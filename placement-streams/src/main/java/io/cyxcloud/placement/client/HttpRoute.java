package io.cyxcloud.placement.client;

import io.cyxcloud.events.query.MetadataAnswer;
import io.cyxcloud.events.query.MetadataAnswer.NotOwnerAnswer;
import io.cyxcloud.events.query.MetadataAnswer.UnavailableAnswer;
import io.cyxcloud.events.query.MetadataQuery;
import io.cyxcloud.events.value.TlsFiles;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * Sends each query over the network to the instance that owns its partition. While a response is slow, the route checks that the instance still owns the partition. A hung instance is therefore abandoned within two seconds, and a busy one is not. Thread-safe.
 */
final class HttpRoute implements MetadataRoute {
    /**
 * Far above the normal response time of a few milliseconds.
 */
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private final InstanceClient client;
    private final OwnerDirectory owners;

    /**
 * Creates a route.
 * @param instances seed addresses; one reachable instance is enough to discover the others
 */
    HttpRoute(List<QueryEndpoint> instances, TlsFiles tls) {
        this.client = new InstanceClient(tls);
        this.owners =
                new OwnerDirectory(
                        instances, (to, query, withinMs) -> client.ask(to, query, false, withinMs));
    }

    @Override
    public MetadataAnswer ask(MetadataQuery query, Duration within) {
        return ask(query, false, within);
    }

    @Override
    public MetadataAnswer askStaleOk(MetadataQuery query, Duration within) {
        return ask(query, true, within);
    }

    private MetadataAnswer ask(MetadataQuery query, boolean staleOk, Duration within) {
        long untilNs = System.nanoTime() + within.toNanos();
        Optional<QueryEndpoint> owner =
                owners.owner(query.table(), query.partition(), staleOk, untilNs);
        if (owner.isEmpty()) {
            return new NotOwnerAnswer(query.partition());
        }
        MetadataAnswer answer = ask(owner.get(), query, staleOk, untilNs);
        if (answer instanceof NotOwnerAnswer || answer instanceof UnavailableAnswer) {
            owners.forget(query.table(), query.partition(), owner.get());
        }
        return answer;
    }

    @Override
    public void close() {
        client.close();
    }

    private MetadataAnswer ask(
            QueryEndpoint owner, MetadataQuery query, boolean staleOk, long untilNs) {
        long leftMs = (untilNs - System.nanoTime()) / 1_000_000;
        if (leftMs < 1) {
            return new UnavailableAnswer("the deadline has expired");
        }
        CompletableFuture<MetadataAnswer> answer = client.ask(owner, query, staleOk, leftMs);
        try {
            while (true) {
                try {
                    return Waits.await(answer, PATIENCE.toNanos());
                } catch (TimeoutException e) {
                    if (!owners.isOwner(
                            owner,
                            query.table(),
                            query.partition(),
                            staleOk,
                            PATIENCE.toMillis())) {
                        return new UnavailableAnswer(owner + " does not respond");
                    }
                }
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("the response future must not fail", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new UnavailableAnswer("interrupted");
        }
    }
}
