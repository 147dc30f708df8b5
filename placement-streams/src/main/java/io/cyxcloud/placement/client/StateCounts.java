package io.cyxcloud.placement.client;

import io.cyxcloud.events.query.Alert;
import io.cyxcloud.events.query.ChunkCount;
import io.cyxcloud.events.query.MetadataAnswer;
import io.cyxcloud.events.query.MetadataAnswer.AlertsAnswer;
import io.cyxcloud.events.query.MetadataAnswer.BucketsAnswer;
import io.cyxcloud.events.query.MetadataAnswer.ChunkCountsAnswer;
import io.cyxcloud.events.query.MetadataAnswer.ObjectCountsAnswer;
import io.cyxcloud.events.query.MetadataQuery;
import io.cyxcloud.events.query.MetadataQuery.FindAlerts;
import io.cyxcloud.events.query.MetadataQuery.FindBuckets;
import io.cyxcloud.events.query.MetadataQuery.FindChunkCounts;
import io.cyxcloud.events.query.MetadataQuery.FindObjectCounts;
import io.cyxcloud.events.query.MetadataTable;
import io.cyxcloud.events.query.ObjectCount;
import io.cyxcloud.events.value.TlsFiles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Queries partition owners for row counts. Owners count on demand, and spend at most a tenth of their time counting. Calls block. Thread-safe.
 */
public final class StateCounts implements AutoCloseable {
    private final Asker asker;
    private final Duration deadline;

    StateCounts(MetadataRoute route, Duration deadline) {
        this.asker = new Asker(route);
        this.deadline = deadline;
    }

    /**
 * Creates a client that connects on demand.
 * @param instances addresses of placement instances; one reachable instance is enough
 * @param tls a certificate with a role that may query metadata, such as operator
 * @param deadline the timeout for all partitions together
 */
    public static StateCounts connect(
            List<QueryEndpoint> instances, TlsFiles tls, Duration deadline) {
        return new StateCounts(new HttpRoute(instances, tls), deadline);
    }

    /**
 * The counts of all partitions. Several entries may be of the same kind.
 * @param ageMs the age of the oldest count
 */
    public record Counted<C>(List<C> counts, long ageMs) {
        public Counted {
            counts = List.copyOf(counts);
        }
    }

    /**
 * Returns chunk counts by shard availability.
 * @throws MetadataUnavailableException if a partition does not respond within the deadline
 */
    public Counted<ChunkCount> chunks(int partitionCount) {
        return everywhere(
                partitionCount,
                FindChunkCounts::new,
                ChunkCountsAnswer.class,
                ChunkCountsAnswer::counts,
                ChunkCountsAnswer::ageMs);
    }

    /**
 * Returns object counts by bucket.
 * @throws MetadataUnavailableException if a partition does not respond within the deadline
 */
    public Counted<ObjectCount> objects(int partitionCount) {
        return everywhere(
                partitionCount,
                FindObjectCounts::new,
                ObjectCountsAnswer.class,
                ObjectCountsAnswer::counts,
                ObjectCountsAnswer::ageMs);
    }

    /**
 * Returns the number of buckets in the cluster.
 * @throws MetadataUnavailableException if there is no response within the deadline
 */
    public long buckets() {
        return asker.ask(
                        new FindBuckets("", "", null, 0),
                        BucketsAnswer.class,
                        Deadline.in(deadline))
                .totalCount();
    }

    /**
     * Returns the distinct active alerts of a table's partitions.
     *
     * @throws MetadataUnavailableException if a partition does not respond within the deadline
     */
    public List<Alert> alerts(MetadataTable table, int partitionCount) {
        return everywhere(
                        partitionCount,
                        partition -> new FindAlerts(table, partition),
                        AlertsAnswer.class,
                        AlertsAnswer::alerts,
                        _ -> 0)
                .counts()
                .stream()
                .distinct()
                .toList();
    }

    @Override
    public void close() {
        asker.close();
    }

    private <A extends MetadataAnswer, C> Counted<C> everywhere(
            int partitionCount,
            IntFunction<MetadataQuery> query,
            Class<A> wanted,
            Function<A, List<C>> counts,
            ToLongFunction<A> ageMs) {
        Deadline until = Deadline.in(deadline);
        List<Supplier<A>> calls = new ArrayList<>();
        for (int i = 0; i < partitionCount; i++) {
            int partition = i;
            calls.add(() -> asker.ask(query.apply(partition), wanted, until));
        }
        List<A> answers = asker.all(calls, until);
        return new Counted<>(
                answers.stream().map(counts).flatMap(List::stream).toList(),
                answers.stream().mapToLong(ageMs).max().orElse(0));
    }
}
