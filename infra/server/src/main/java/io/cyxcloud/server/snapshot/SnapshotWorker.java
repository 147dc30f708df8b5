package io.cyxcloud.server.snapshot;

import io.cyxcloud.events.query.Rejection;
import io.cyxcloud.events.state.BucketRow;
import io.cyxcloud.events.value.Clone;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.clone.CloneCollector;
import io.cyxcloud.placement.clone.CloneException;
import io.cyxcloud.placement.clone.Clones;
import io.cyxcloud.server.background.PollLoop;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.migration.MigrationStore;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Continues restores, applies the schedules and runs the {@link CloneCollector}, once a minute in
 * each console. Thread-safe.
 */
public final class SnapshotWorker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotWorker.class);
    private static final long MINUTE_MS = 60_000;
    private static final Duration LEASE_POLL = Duration.ofSeconds(3);

    /** Leaves the partitions to clients between two passes. */
    private static final Duration SWEEP_PAUSE = Duration.ofMillis(200);

    private final Metadata metadata;
    private final PollLoop loop;
    private final PollLoop restores;
    private final String holder = UUID.randomUUID().toString();
    private volatile CloneCollector.Pass latest = new CloneCollector.Pass(0, 0, false);
    private volatile long failingCount;

    public SnapshotWorker(Metadata metadata) {
        this.metadata = metadata;
        this.loop = new PollLoop("snapshots", this::step);
        this.restores = new PollLoop("restores", this::restore);
    }

    /** Returns whether the bucket of a fork exists. */
    public static boolean hasBucket(Metadata metadata, Clone fork) {
        return metadata.bucket(fork.name())
                .filter(row -> row.bucket().equals(fork.id()))
                .isPresent();
    }

    public void wake() {
        loop.wake();
        restores.wake();
    }

    public CloneCollector.Pass latest() {
        return latest;
    }

    /** Returns the number of schedules whose last run failed. */
    public long failingCount() {
        return failingCount;
    }

    private Duration restore() {
        List<Boolean> worked =
                SnapshotRestore.store(metadata)
                        .buckets(SnapshotRestore.RUNNING, "")
                        .map(bucket -> RestoreSlice.run(metadata, bucket, holder))
                        .toList();
        return worked.contains(true)
                ? Duration.ZERO
                : worked.isEmpty() ? Duration.ofMillis(MINUTE_MS) : LEASE_POLL;
    }

    private Duration step() {
        failingCount =
                SnapshotSchedule.store(metadata)
                        .buckets(SnapshotSchedule.INDEX_KEY, "")
                        .filter(bucket -> !applySchedule(bucket))
                        .count();
        latest =
                new CloneCollector(new Clones(metadata), fork -> hasBucket(metadata, fork))
                        .run(System.currentTimeMillis());
        return latest.hasMore()
                ? SWEEP_PAUSE
                : Duration.ofMillis(MINUTE_MS - System.currentTimeMillis() % MINUTE_MS);
    }

    private boolean applySchedule(BucketRow bucket) {
        try {
            MigrationStore.requireDetached(metadata, bucket.name());
            SnapshotSchedule.store(metadata)
                    .read(bucket.name())
                    .ifPresent(schedule ->
                            schedule.apply(
                                    new Clones(metadata), bucket, System.currentTimeMillis()));
            return true;
        } catch (CloneException | OperatorException e) {
            if (e instanceof CloneException rejected
                    && rejected.reason() == Rejection.BUCKET_EXISTS) {
                return true; // Another console was faster.
            }
            LOG.warn("cannot apply the snapshot schedule of {}: {}", bucket.name(), e.getMessage());
            return false;
        }
    }

    @Override
    public void close() {
        loop.close();
        restores.close();
    }
}
