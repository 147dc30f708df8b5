package io.cyxcloud.jobs.replication;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.thread.ParallelKeys;
import io.cyxcloud.jobs.copy.RemoteBucket;
import io.cyxcloud.jobs.engine.JobRun;
import io.cyxcloud.jobs.engine.JobWork;
import io.cyxcloud.jobs.migration.BucketMigration;
import io.cyxcloud.jobs.migration.RunLedger;
import io.cyxcloud.jobs.migration.core.MigrationFinding;
import io.cyxcloud.jobs.migration.core.MigrationProgress;
import io.cyxcloud.jobs.replication.KeyReplication.Link;
import io.cyxcloud.jobs.replication.ReplicationTarget.Scan;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.query.ListedVersion;
import io.cyxcloud.placement.api.query.Unreplicated;
import io.cyxcloud.placement.api.query.VersionPage;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.SettingRow;
import io.cyxcloud.placement.listing.core.Listing;
import io.cyxcloud.s3.replication.core.ReplicationRules;
import java.io.IOException;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates a {@link Share} of a bucket. Each step does a page of each partition's queue, and a
 * page of the comparison if one is due.
 */
final class BucketReplication implements JobWork {
    private static final Logger LOG = LoggerFactory.getLogger(BucketReplication.class);

    private static final int PROBLEM_CHARS_MAX = 1_500;
    private static final Duration IDLE_POLL = Duration.ofSeconds(1);
    private static final Duration BACKOFF = Duration.ofSeconds(3);

    /** All other keys wait while those in flight end before a division. */
    private static final Duration DRAIN_MAX = Duration.ofMinutes(1);

    private final Metadata metadata;
    private final BucketRow bucket;
    private final ReplicationTarget target;
    private final RawS3Client own;
    private final RawS3Client remote;
    private final RunLedger ledger;
    private final Share share;
    private final ReplicationJob.Worker worker;
    private final Semaphore slots;
    private final KeysInFlight keys = new KeysInFlight();
    private volatile Scan scan;
    private volatile int slotsPerKey = 1;
    private List<QueueReader> queues = List.of();
    private boolean isComparisonBusy;
    private boolean wasFailing;
    private boolean isConfined;

    private volatile String problem;
    private volatile Trouble trouble;

    /** Prepares a run, given the bucket's job and a check before each write to the target. */
    BucketReplication(
            JobRun run, ReplicationJob.Worker worker, JobRow parent, Share share, Runnable fence)
            throws IOException, InterruptedException {
        this.bucket = run.bucket();
        this.metadata = run.metadata().pinnedTo(bucket);
        this.target = ReplicationTarget.of(parent);
        this.scan = Scan.of(run.job());
        this.problem = scan.summary();
        this.trouble = scan.trouble();
        this.ledger = new RunLedger(bucket.name(), MigrationProgress.START, this::log, _ -> {});
        ledger.limitRate(run.limit());
        this.share = share;
        this.worker = worker;
        this.slots = worker.slots().get(bucket.bucket());
        ReplicationJob.Clients clients = worker.connector().connect(parent);
        this.own = clients.own();
        this.remote = clients.remote().fencedBy(fence);
    }

    /** Returns whether the last step has found work for several workers. */
    boolean isWorthDividing() {
        return queues.size() > 1
                && !keys.hasOlderThan(DRAIN_MAX)
                && (isComparisonBusy
                        || queues.stream().mapToLong(QueueReader::waitingCount).sum()
                                >= worker.pageVersions());
    }

    boolean hasKeysInFlight() {
        return !keys.isIdle();
    }

    /** A failure does not end the run, because other keys are still in flight. */
    @Override
    public Optional<Duration> step() {
        Duration delay = BACKOFF;
        try {
            abortUploads();
            delay = work() ? Duration.ZERO : IDLE_POLL;
        } catch (IOException | MetadataUnavailableException e) {
            if (!Thread.currentThread().isInterrupted()) {
                problem = "retrying: " + e.getMessage();
                trouble = trouble.next(true, trouble.exceptionCount(), System.currentTimeMillis());
            }
        }
        if (!wasFailing && !problem.isEmpty()) {
            LOG.warn("replication of {}: {}", bucket.name(), problem);
        }
        wasFailing = !problem.isEmpty();
        return Optional.of(delay);
    }

    private void log(MigrationFinding note) {
        LOG.warn("replication of {}/{}: {}", note.bucket(), note.key(), note.text());
    }

    private void abortUploads() {
        try {
            if (keys.isIdle()) {
                BucketMigration.abortUploads(remote, target.bucket(), ledger);
            }
        } catch (IOException e) {
            if (e instanceof RejectedRequestException rejected && !rejected.isTransient()) {
                LOG.warn(
                        "incomplete uploads stay at the target of {}: {}",
                        bucket.name(),
                        e.getMessage());
                ledger.uploads().clear();
            }
        }
    }

    /** Returns whether more work is waiting. */
    private boolean work() throws IOException {
        SettingRow rules = metadata.setting(bucket.name(), BucketSetting.REPLICATION).orElse(null);
        if (rules == null) {
            problem = "";
            trouble = Trouble.NONE;
            return false;
        }
        List<Integer> partitions = share.partitions(metadata.objectPartitions()).boxed().toList();
        if (partitions.size() != queues.size()) {
            queues =
                    partitions.stream()
                            .map(partition ->
                                    new QueueReader(
                                            metadata,
                                            bucket.bucket(),
                                            partition,
                                            worker.pageVersions() / 10))
                            .toList();
        }
        scan = scan.forRules(rules);
        boolean wasCompared = scan.done();
        // During a growth, a partition that has yet to switch also lists its children's keys.
        List<Unreplicated> due =
                queues.stream()
                        .flatMap(queue -> queue.next().stream())
                        .filter(one -> share.has(bucket.bucket(), one.key()))
                        .toList();
        Link link = due.isEmpty() && scan.done() ? null : link(rules);
        if (link != null) {
            slotsPerKey = worker.slotsPerKey(due, metadata.logMs());
            boolean isHealthy = scan.done() && queues.stream().noneMatch(QueueReader::hasFailures);
            Set<String> retried =
                    due.stream()
                            .filter(Unreplicated::failed)
                            .map(Unreplicated::key)
                            .collect(Collectors.toSet());
            Set<String> seen = new HashSet<>();
            for (Unreplicated one : due) {
                // Until the comparison has passed a key, its existing versions go before its new
                // ones.
                boolean isCompared =
                        scan.done() || Listing.compareUtf8(one.key(), scan.after()) <= 0;
                Scope scope =
                        !isCompared
                                ? Scope.EXISTING
                                : retried.contains(one.key()) ? Scope.QUEUED : Scope.PENDING;
                if (seen.add(one.key())) {
                    keys.submit(
                            one.key(),
                            key ->
                                    replicate(
                                            link,
                                            key,
                                            scope,
                                            isCompared ? one.oldestSequence() : 0,
                                            isHealthy));
                }
            }
            if (!scan.done()) {
                keys.drain();
                compare(link, scan.scope());
            }
        }
        updateTrouble(link != null && !wasCompared);
        return (link != null && !scan.done())
                || queues.stream().anyMatch(QueueReader::isWithinPass);
    }

    /** A failure has ended if the comparison advances again, or if nothing is left to do. */
    private void updateTrouble(boolean hasComparedPage) {
        boolean hasFailures = queues.stream().anyMatch(QueueReader::hasFailures);
        if (!hasFailures && (hasComparedPage || isIdle())) {
            problem = "";
        }
        trouble =
                trouble.next(
                        hasFailures || !problem.isEmpty(),
                        queues.stream().mapToLong(QueueReader::exceptionCount).sum(),
                        System.currentTimeMillis());
    }

    private boolean isIdle() {
        return scan.done() && keys.isIdle() && queues.stream().allMatch(QueueReader::isEmpty);
    }

    /** Returns null until every partition queues new versions, which a comparison relies on. */
    private @Nullable Link link(SettingRow rules) throws IOException {
        BucketRules applied = metadata.rules(bucket.name()).orElse(BucketRules.NONE);
        ReplicationRules parsed = ReplicationRules.parse(rules.document().toArray());
        if (!parsed.bucket().equals(target.bucket())) {
            throw new ProtocolException(
                    "the rules name the destination "
                            + parsed.bucket()
                            + ", which is not the target");
        }
        if (target.keepsIds() && !isConfined) {
            RemoteBucket.current(remote, target.bucket()).confineToRootsAccount();
            isConfined = true;
        }
        return !applied.replicated()
                ? null
                : new Link(
                        metadata,
                        bucket,
                        target,
                        rules,
                        parsed,
                        new RemoteBucket(own, bucket.name(), true, applied.objectLock()),
                        new RemoteBucket(remote, target.bucket(), true, applied.objectLock()),
                        ledger);
    }

    private void compare(Link link, Scope scope) throws IOException {
        VersionPage page =
                metadata.versions(
                        new VersionsQuery(
                                bucket.bucket(),
                                "",
                                "",
                                scan.after(),
                                null,
                                worker.pageVersions()));
        // The next page starts after the last key, which may have more versions than are listed.
        List<String> due =
                page.entries().stream()
                        .filter(one ->
                                KeyReplication.isCompared(link, scope, one)
                                        || one.key().equals(page.nextKeyMarker()))
                        .map(ListedVersion::key)
                        .distinct()
                        .filter(key -> share.has(bucket.bucket(), key))
                        .toList();
        ParallelKeys.forEach(due, key -> replicate(link, key, scope, 0, false));
        // Shares divide the copying, but not the listing.
        isComparisonBusy = page.truncated() && due.size() > worker.pageVersions() / 10;
        scan =
                new Scan(
                        scan.rules(),
                        scan.scope(),
                        page.truncated() ? page.nextKeyMarker() : "",
                        scan.count()
                                + page.entries().stream()
                                        .map(ListedVersion::key)
                                        .distinct()
                                        .count(),
                        !page.truncated(),
                        "",
                        trouble);
    }

    private void replicate(
            Link link, String key, Scope scope, long fromSequence, boolean clearsProblem)
            throws IOException {
        int slotCount = slotsPerKey;
        ParallelKeys.acquire(slots, slotCount);
        try {
            new KeyReplication(link, key, scope)
                    .run(fromSequence)
                    .or(() -> clearsProblem ? Optional.of("") : Optional.empty())
                    .ifPresent(outcome -> problem = outcome);
        } finally {
            slots.release(slotCount);
        }
    }

    @Override
    public Scan cursor() {
        String text = problem;
        return scan.with(text.substring(0, Math.min(text.length(), PROBLEM_CHARS_MAX)), trouble);
    }

    @Override
    public void close() {
        keys.close();
        remote.close();
    }
}
