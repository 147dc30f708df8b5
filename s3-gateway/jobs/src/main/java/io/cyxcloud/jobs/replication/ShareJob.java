package io.cyxcloud.jobs.replication;

import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.jobs.engine.JobRun;
import io.cyxcloud.jobs.engine.JobStore;
import io.cyxcloud.jobs.engine.JobWork;
import io.cyxcloud.jobs.replication.ReplicationTarget.Scan;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Replicates a {@link Share} while the bucket's job wants it. It then removes its own job, which
 * proves that it writes no more. The engine gives a dead worker's share to another, to do that.
 */
final class ShareJob implements JobWork {
    private static final Duration CHECK_PERIOD = Duration.ofSeconds(1);

    private final JobRun run;
    private final Share share;
    private final @Nullable BucketReplication copier;
    private boolean isWanted; // guarded by this
    private long checkedNs = System.nanoTime(); // guarded by this

    ShareJob(JobRun run, ReplicationJob.Worker worker) throws IOException, InterruptedException {
        this.run = run;
        this.share = run.parameters(Share.class);
        JobRow parent = parent().orElse(null);
        this.isWanted = parent != null;
        this.copier =
                parent == null
                        ? null
                        : new BucketReplication(run, worker, parent, share, this::fence);
    }

    @Override
    public Optional<Duration> step() {
        if (copier != null && isWanted()) {
            return copier.step();
        }
        if (copier != null && copier.hasKeysInFlight()) {
            return Optional.of(ReplicationJob.DRAIN_POLL);
        }
        var _ =
                new JobStore(run.metadata())
                        .compute(run.job().id(), found -> found.filter(job -> !run.isOwn(job)));
        return Optional.empty();
    }

    private Optional<JobRow> parent() {
        return run.metadata()
                .job(JobKind.REPLICATION.id(run.job().spec().bucketName()))
                .filter(share::isWantedBy);
    }

    private synchronized boolean isWanted() {
        if (isWanted && System.nanoTime() - checkedNs > CHECK_PERIOD.toNanos()) {
            try {
                isWanted = parent().isPresent();
            } catch (MetadataUnavailableException _) {
                // Nobody else sends these keys while this job exists, and its lease ends soon.
            }
            checkedNs = System.nanoTime();
        }
        return isWanted;
    }

    /** A step can take hours, and a pause must not wait for it. */
    private void fence() {
        if (!isWanted()) {
            throw new MetadataUnavailableException("the bucket's job takes its keys back");
        }
        run.requireLease();
    }

    @Override
    public Scan cursor() {
        return copier == null ? Scan.of(run.job()) : copier.cursor();
    }

    @Override
    public void close() {
        if (copier != null) {
            copier.close();
        }
    }
}
