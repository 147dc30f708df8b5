package io.cyxcloud.jobs.migration;

import io.cyxcloud.jobs.copy.Retries;
import io.cyxcloud.jobs.engine.JobRun;
import io.cyxcloud.jobs.engine.JobSecrets;
import io.cyxcloud.jobs.engine.JobWork;
import io.cyxcloud.jobs.migration.core.MigrationProgress;
import io.cyxcloud.jobs.migration.core.MigrationTotals;
import io.cyxcloud.jobs.migration.core.RunMode;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.s3.request.ReadThrough;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies or verifies a bucket, one page of the source's listing in each step. */
public final class MigrationJob implements JobWork {
    private static final Logger LOG = LoggerFactory.getLogger(MigrationJob.class);

    /** The cursor of a migration. */
    public record Position(RunMode mode, MigrationProgress progress) implements JobWork.Cursor {
        @Override
        public long count() {
            return progress.totals().keys();
        }

        @Override
        public String summary() {
            return progress.totals().describe(mode);
        }
    }

    private final String bucket;
    private final Migration.Plan plan;
    private final RunLedger ledger;
    private final RawS3Client source;
    private final RawS3Client target;
    private final Consumer<MigrationTotals> onCopied;
    private @Nullable BucketMigration pages;
    private MigrationTotals reported;

    /**
     * Prepares a run.
     *
     * @param gateway opens a client of this cluster, with the root key
     * @param onCopied receives each increase of a copy's totals
     */
    public MigrationJob(
            JobRun run,
            JobSecrets secrets,
            Supplier<RawS3Client> gateway,
            Consumer<MigrationTotals> onCopied) {
        Migration migration = new Migration(run.job());
        this.bucket = run.job().spec().bucketName();
        this.plan = migration.plan();
        this.onCopied = onCopied;
        this.reported = migration.progress().totals();
        this.ledger = new RunLedger(bucket, migration.progress(), _ -> {}, _ -> {});
        ledger.limitRate(run.limit());
        ledger.target(LocalBucket.of(run.metadata(), secrets.keys(), bucket));
        this.source = secrets.decrypt(run.job(), RemoteStore.class).open();
        String access = migration.readsThrough() ? ReadThrough.BACKFILL : ReadThrough.LOCAL;
        this.target = gateway.get().sending(ReadThrough.HEADER, access).fencedBy(run::requireLease);
    }

    @Override
    public Optional<Duration> step() throws IOException {
        try {
            if (pages == null) {
                pages =
                        new BucketMigration(
                                source,
                                bucket,
                                target,
                                bucket,
                                plan.mode(),
                                plan.deletes(),
                                ledger);
            }
            return pages.step() ? Optional.of(Duration.ZERO) : Optional.empty();
        } catch (IOException e) {
            if (Retries.isTransient(e)) {
                throw e;
            }
            throw new OperatorException(String.valueOf(e.getMessage()), e);
        } finally {
            MigrationTotals totals = ledger.progress().totals();
            if (plan.mode() == RunMode.COPY) {
                onCopied.accept(totals.minus(reported));
            }
            reported = totals;
        }
    }

    @Override
    public Position cursor() {
        return new Position(plan.mode(), ledger.progress());
    }

    /** Aborts this run's uploads. That needs no lease, because no other run completes them. */
    @Override
    public void close() {
        try (source;
                target) {
            BucketMigration.abortUploads(
                    target.fencedBy(() -> {}).sending(ReadThrough.HEADER, ReadThrough.LOCAL),
                    bucket,
                    ledger);
        } catch (IOException e) {
            LOG.warn("cannot abort the migration's uploads to {}: {}", bucket, e.getMessage());
        }
    }
}
