package io.cyxcloud.placement.client.routing;

import io.cyxcloud.placement.api.QueryEndpoint;
import io.cyxcloud.placement.api.query.MetadataQuery;
import io.cyxcloud.placement.api.query.MetadataQuery.FindOwners;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.OwnersResponse;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.api.query.OwnedPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Caches which instance owns each partition. On a miss it queries all instances concurrently, and
 * other lookups for the same table wait for the same responses. An instance's claim for itself is
 * accepted immediately, unless another claimant has applied a higher offset. A report about another
 * instance is accepted only if that instance could not be queried directly.
 *
 * <p>An instance that has lost contact with the brokers may no longer own the partitions that it
 * serves. It is used only for queries that accept a stale response. Thread-safe.
 */
final class OwnerDirectory {
    /** An instance that does not respond to this cheap query in time is skipped. */
    private static final Duration DISCOVERY_TIMEOUT = Duration.ofMillis(500);

    /** The timeout doubles up to this while no instance responds, so that a slow one is found. */
    private static final Duration DISCOVERY_TIMEOUT_MAX = Duration.ofSeconds(2);

    private static final int INSTANCES_MAX = 256;

    /** Sends a query to an instance with a timeout in milliseconds. The future never fails. */
    interface QuerySender {
        CompletableFuture<MetadataResponse> sendQuery(
                QueryEndpoint to, MetadataQuery query, long withinMs);
    }

    private record Partition(MetadataTable table, int number) {}

    private record Claim(QueryEndpoint instance, long applied) {}

    private final QuerySender sender;
    private final Map<MetadataTable, Discovery> discoveries = new ConcurrentHashMap<>();
    private final Map<Partition, Claim> owners = new ConcurrentHashMap<>();

    /** Instances that serve a partition but may no longer own it. */
    private final Map<Partition, QueryEndpoint> staleOwners = new ConcurrentHashMap<>();

    private final Set<QueryEndpoint> instances = ConcurrentHashMap.newKeySet();

    OwnerDirectory(List<QueryEndpoint> instances, QuerySender sender) {
        this.instances.addAll(instances);
        this.sender = sender;
    }

    /**
     * Returns the partition's owner, or empty if no instance claims it.
     *
     * @param staleOk whether to accept an instance that may have lost the partition
     */
    Optional<QueryEndpoint> owner(
            MetadataTable table, int partition, boolean staleOk, long untilNs) {
        Partition requested = new Partition(table, partition);
        QueryEndpoint known = known(requested, staleOk);
        if (known == null) {
            Discovery discovery =
                    discoveries.compute(
                            table,
                            (_, running) ->
                                    running == null || running.finished.isDone()
                                            ? new Discovery(table, running)
                                            : running);
            known = discovery.await(requested, staleOk, untilNs);
        }
        return Optional.ofNullable(known);
    }

    /**
     * Returns whether the instance confirms within {@code withinMs} that it serves the partition.
     */
    boolean isOwner(
            QueryEndpoint instance,
            MetadataTable table,
            int partition,
            boolean staleOk,
            long withinMs) {
        return sender.sendQuery(instance, new FindOwners(table), withinMs).join()
                        instanceof OwnersResponse(List<OwnedPartition> reported)
                && reported.stream()
                        .anyMatch(one ->
                                one.partition() == partition
                                        && address(one).equals(instance)
                                        && (one.connected() || staleOk));
    }

    /** Evicts an instance that no longer owns the partition or does not respond. */
    void invalidate(MetadataTable table, int partition, QueryEndpoint owner) {
        Partition key = new Partition(table, partition);
        owners.computeIfPresent(key, (_, claim) -> claim.instance().equals(owner) ? null : claim);
        staleOwners.remove(key, owner);
    }

    private @Nullable QueryEndpoint known(Partition partition, boolean staleOk) {
        Claim claim = owners.get(partition);
        return claim != null ? claim.instance() : staleOk ? staleOwners.get(partition) : null;
    }

    private static QueryEndpoint address(OwnedPartition one) {
        return new QueryEndpoint(one.host(), one.port());
    }

    /** One round of owner queries to all instances, and the callers waiting for the results. */
    private final class Discovery {
        private final MetadataTable table;
        private final Set<QueryEndpoint> all = Set.copyOf(instances);
        private final Map<Partition, CompletableFuture<Void>> ownerSignals =
                new ConcurrentHashMap<>();
        private final Map<Partition, CompletableFuture<Void>> staleOwnerSignals =
                new ConcurrentHashMap<>();
        private final CompletableFuture<Void> finished;
        private final long timeoutMs;
        private volatile boolean anyResponded;

        Discovery(MetadataTable table, @Nullable Discovery previous) {
            this.table = table;
            this.timeoutMs =
                    previous == null || previous.anyResponded
                            ? DISCOVERY_TIMEOUT.toMillis()
                            : Math.min(2 * previous.timeoutMs, DISCOVERY_TIMEOUT_MAX.toMillis());
            this.finished =
                    CompletableFuture.allOf(
                            all.stream().map(this::sendQuery).toArray(CompletableFuture[]::new));
        }

        private CompletableFuture<Void> sendQuery(QueryEndpoint instance) {
            return sender.sendQuery(instance, new FindOwners(table), timeoutMs)
                    .thenAccept(response -> {
                        if (response instanceof OwnersResponse(List<OwnedPartition> reported)) {
                            anyResponded = true;
                            reported.forEach(one -> onReport(instance, one));
                        }
                    });
        }

        @Nullable QueryEndpoint await(Partition requested, boolean staleOk, long untilNs) {
            long remainingNs = Math.min(untilNs - System.nanoTime(), DISCOVERY_TIMEOUT.toNanos());
            CompletableFuture<Void> signal =
                    signalFor(staleOk ? staleOwnerSignals : ownerSignals, requested);
            // The response may have arrived before the wait began.
            QueryEndpoint known = known(requested, staleOk);
            if (known != null || remainingNs <= 0) {
                return known;
            }
            try {
                CompletableFuture.anyOf(signal, finished).get(remainingNs, TimeUnit.NANOSECONDS);
            } catch (ExecutionException | TimeoutException e) {
                return known(requested, staleOk);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return null;
            }
            return known(requested, staleOk);
        }

        private void onReport(QueryEndpoint from, OwnedPartition one) {
            Partition partition = new Partition(table, one.partition());
            QueryEndpoint instance = address(one);
            if (!instance.equals(from)) {
                onIndirectReport(partition, instance);
            } else if (one.connected()) {
                Claim claim = new Claim(instance, one.appliedOffset());
                owners.merge(
                        partition,
                        claim,
                        (known, _) ->
                                known.instance().equals(instance)
                                                || known.applied() <= claim.applied()
                                        ? claim
                                        : known);
                signalFor(ownerSignals, partition).complete(null);
                signalFor(staleOwnerSignals, partition).complete(null);
            } else {
                invalidate(table, one.partition(), instance);
                staleOwners.put(partition, instance);
                signalFor(staleOwnerSignals, partition).complete(null);
            }
        }

        private void onIndirectReport(Partition partition, QueryEndpoint other) {
            if (!all.contains(other)) {
                owners.putIfAbsent(partition, new Claim(other, -1));
                if (instances.size() < INSTANCES_MAX) {
                    instances.add(other);
                }
            }
        }

        private static CompletableFuture<Void> signalFor(
                Map<Partition, CompletableFuture<Void>> signals, Partition partition) {
            return signals.computeIfAbsent(partition, _ -> new CompletableFuture<>());
        }
    }
}
