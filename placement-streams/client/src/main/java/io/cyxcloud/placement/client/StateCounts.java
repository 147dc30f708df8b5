package io.cyxcloud.placement.client;

import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.placement.api.MetadataRoute;
import io.cyxcloud.placement.api.QueryEndpoint;
import io.cyxcloud.placement.api.query.MetadataQuery;
import io.cyxcloud.placement.api.query.MetadataQuery.FindAlerts;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBacklog;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBuckets;
import io.cyxcloud.placement.api.query.MetadataQuery.FindChunkCounts;
import io.cyxcloud.placement.api.query.MetadataQuery.FindChunks;
import io.cyxcloud.placement.api.query.MetadataQuery.FindDueKeyCount;
import io.cyxcloud.placement.api.query.MetadataQuery.FindJobs;
import io.cyxcloud.placement.api.query.MetadataQuery.FindLayout;
import io.cyxcloud.placement.api.query.MetadataQuery.FindObjectCounts;
import io.cyxcloud.placement.api.query.MetadataQuery.FindUnreplicated;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.AlertsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.BucketsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.ChunkCountsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.ChunksResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.JobsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.LayoutResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.StoredSizeResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.UnreplicatedResponse;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.row.LayoutRow;
import io.cyxcloud.placement.client.routing.Deadline;
import io.cyxcloud.placement.client.routing.HttpRoute;
import io.cyxcloud.placement.client.routing.RetryingQueryClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Queries partition owners for row counts. Calls block. Thread-safe. */
public final class StateCounts implements AutoCloseable {
    private static final int PAGE_JOBS = 500;

    private final RetryingQueryClient client;
    private final Duration deadline;

    /** Uses a route, and closes it with this client. */
    public StateCounts(MetadataRoute route, Duration deadline) {
        this.client = new RetryingQueryClient(route);
        this.deadline = deadline;
    }

    /**
     * Creates a client that connects on demand.
     *
     * @param instances addresses of placement instances; one reachable instance is enough
     * @param tls a certificate with a role that may query metadata, such as operator
     * @param deadline the timeout for all partitions together
     */
    public static StateCounts connect(
            List<QueryEndpoint> instances, TlsFiles tls, Duration deadline) {
        return new StateCounts(new HttpRoute(instances, tls), deadline);
    }

    /**
     * Returns chunk counts by shard availability, and the failures of these disks that they
     * survive. Several entries may be of the same kind.
     *
     * @throws io.cyxcloud.placement.api.MetadataUnavailableException if a partition does not
     *     respond within the deadline
     */
    public ChunkCountsResponse chunks(int partitionCount, List<DiskInfo> disks) {
        List<ChunkCountsResponse> all =
                queryAllPartitions(
                        partitionCount,
                        partition -> new FindChunkCounts(partition, disks),
                        ChunkCountsResponse.class);
        return new ChunkCountsResponse(
                all.stream().flatMap(one -> one.counts().stream()).toList(),
                all.stream().anyMatch(ChunkCountsResponse::recounting));
    }

    /**
     * Returns the number and size of the current objects, including those that forks inherit.
     *
     * @throws io.cyxcloud.placement.api.MetadataUnavailableException if a partition does not
     *     respond within the deadline
     */
    public StoredSize objects(int partitionCount) {
        return sum(
                partitionCount,
                FindObjectCounts::new,
                StoredSizeResponse.class,
                StoredSizeResponse::size);
    }

    /**
     * Returns the number of items in a table's {@link FindBacklog}. Fails as {@link #objects} does.
     */
    public long backlog(MetadataTable table, int partitionCount) {
        return sum(
                        partitionCount,
                        partition -> new FindBacklog(table, partition),
                        StoredSizeResponse.class,
                        StoredSizeResponse::size)
                .objectCount();
    }

    /** Returns the number of keys that await lifecycle rules. Fails as {@link #objects} does. */
    public long dueKeys(int partitionCount) {
        return sum(
                        partitionCount,
                        FindDueKeyCount::new,
                        StoredSizeResponse.class,
                        StoredSizeResponse::size)
                .objectCount();
    }

    /** Returns the number of versions that await replication. Fails as {@link #objects} does. */
    public long unreplicated(BucketId bucket, int partitionCount) {
        return sum(
                        partitionCount,
                        partition -> new FindUnreplicated(partition, bucket, Bytes.EMPTY, 1),
                        UnreplicatedResponse.class,
                        UnreplicatedResponse::total)
                .objectCount();
    }

    private <A extends MetadataResponse> StoredSize sum(
            int partitionCount,
            IntFunction<MetadataQuery> query,
            Class<A> type,
            Function<A, StoredSize> size) {
        return queryAllPartitions(partitionCount, query, type).stream()
                .map(size)
                .reduce(StoredSize.NONE, StoredSize::plus);
    }

    /** Returns the first object partition's layout, which has the cluster's partition count. */
    public LayoutRow layout() {
        return client.query(new FindLayout(0), LayoutResponse.class, Deadline.in(deadline))
                .layout();
    }

    /**
     * Waits until every partition in use is open, and those of objects and chunks have applied
     * their input. Fails as {@link #objects} does.
     */
    public void awaitCaughtUp() {
        int count = layout().count();
        var _ = alerts(count, count);
        var _ = queryAllPartitions(count, FindLayout::new, LayoutResponse.class);
        var _ =
                queryAllPartitions(
                        count,
                        partition ->
                                new FindChunks(
                                        partition,
                                        StreamId.pinned(new UUID(0, partition), count),
                                        0,
                                        1),
                        ChunksResponse.class);
    }

    /** Returns the rows that a growth has copied or pruned in its current phase. */
    public long grownRows(int targetCount) {
        return queryAllPartitions(targetCount, FindLayout::new, LayoutResponse.class).stream()
                .mapToLong(one -> one.layout().rowCount())
                .sum();
    }

    /**
     * Returns the number of buckets in the cluster.
     *
     * @throws io.cyxcloud.placement.api.MetadataUnavailableException if there is no response within
     *     the deadline
     */
    public long buckets() {
        return client.query(
                        new FindBuckets("", "", null, 0),
                        BucketsResponse.class,
                        Deadline.in(deadline))
                .totalCount();
    }

    /**
     * Returns the jobs whose ids have a prefix, without their shares.
     *
     * @throws io.cyxcloud.placement.api.MetadataUnavailableException if there is no response within
     *     the deadline
     */
    public List<JobRow> jobs(String prefix) {
        Deadline until = Deadline.in(deadline);
        List<JobRow> jobs = new ArrayList<>();
        JobsResponse page;
        do {
            String after = jobs.isEmpty() ? "" : jobs.getLast().id();
            page =
                    client.query(
                            new FindJobs(prefix, after, false, PAGE_JOBS),
                            JobsResponse.class,
                            until);
            jobs.addAll(page.rows());
        } while (page.truncated());
        jobs.removeIf(job -> job.spec().isShare());
        return jobs;
    }

    /**
     * Returns the active alerts of all partitions that serve requests.
     *
     * @throws io.cyxcloud.placement.api.MetadataUnavailableException if a partition does not
     *     respond within the deadline
     */
    public List<Alert> alerts(int objectPartitions, int chunkPartitions) {
        return Stream.of(
                        alerts(MetadataTable.BUCKETS, 1),
                        alerts(MetadataTable.IDENTITY, 1),
                        alerts(MetadataTable.OBJECTS, objectPartitions),
                        alerts(MetadataTable.CHUNKS, chunkPartitions))
                .flatMap(List::stream)
                .toList();
    }

    /**
     * Returns the distinct active alerts of a table's partitions.
     *
     * @throws io.cyxcloud.placement.api.MetadataUnavailableException if a partition does not
     *     respond within the deadline
     */
    public List<Alert> alerts(MetadataTable table, int partitionCount) {
        return queryAllPartitions(
                        partitionCount,
                        partition -> new FindAlerts(table, partition),
                        AlertsResponse.class)
                .stream()
                .flatMap(response -> response.alerts().stream())
                .distinct()
                .toList();
    }

    @Override
    public void close() {
        client.close();
    }

    private <A extends MetadataResponse> List<A> queryAllPartitions(
            int partitionCount, IntFunction<MetadataQuery> query, Class<A> responseType) {
        Deadline until = Deadline.in(deadline);
        List<Supplier<A>> calls = new ArrayList<>();
        for (int i = 0; i < partitionCount; i++) {
            int partition = i;
            calls.add(() -> client.query(query.apply(partition), responseType, until));
        }
        return client.inParallel(calls, until);
    }
}
