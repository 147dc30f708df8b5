package io.cyxcloud.server.replication;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.query.ListQuery;
import io.cyxcloud.events.query.ListedVersion;
import io.cyxcloud.events.query.Unreplicated;
import io.cyxcloud.events.query.VersionPage;
import io.cyxcloud.events.query.VersionsQuery;
import io.cyxcloud.events.state.BucketRow;
import io.cyxcloud.events.state.SettingRow;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.listing.core.Listing;
import io.cyxcloud.s3.replication.core.ReplicationRules;
import io.cyxcloud.server.background.ParallelKeys;
import io.cyxcloud.server.background.PollLoop;
import io.cyxcloud.server.migration.BucketMigration;
import io.cyxcloud.server.migration.RemoteBucket;
import io.cyxcloud.server.migration.RunLedger;
import io.cyxcloud.server.migration.core.MigrationProgress;
import io.cyxcloud.server.replication.KeyReplication.Link;
import io.cyxcloud.server.replication.ReplicationTarget.Scan;
import io.cyxcloud.server.s3client.http.RawS3Client;
import io.cyxcloud.server.s3client.http.RejectedRequestException;
import java.io.IOException;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates one bucket on its own thread, in rounds: a page of each partition's queue, and a page
 * of the comparison if one is due. Any thread may close it.
 */
final class BucketReplication implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BucketReplication.class);

    private static final int PROBLEM_CHARS_MAX = 1_500;
    private static final Duration IDLE_POLL = Duration.ofSeconds(1);
    private static final Duration BACKOFF = Duration.ofSeconds(3);

    /** Each save is a bucket event, and those are kept for ever. */
    private static final long SCAN_SAVE_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long PROBLEM_SAVE_NS = TimeUnit.MINUTES.toNanos(5);

    private final Metadata metadata;
    private final BucketRow bucket;
    private final ReplicationTarget target;
    private final RawS3Client own;
    private final RawS3Client remote;
    private final RunLedger ledger;
    private final List<QueueReader> queues;
    private final KeysInFlight keys = new KeysInFlight();
    private final PollLoop loop;
    private ReplicationTarget saved;
    private Scan scan;
    private long savedNs = System.nanoTime() - PROBLEM_SAVE_NS;

    private volatile String problem;

    /** Starts the thread. It closes the remote client, but not the one of this cluster. */
    BucketReplication(
            Metadata metadata,
            BucketRow bucket,
            ReplicationTarget target,
            RawS3Client own,
            RawS3Client remote) {
        this.metadata = metadata.pinnedTo(bucket);
        this.bucket = bucket;
        this.target = target;
        this.saved = target;
        this.scan = target.scan();
        this.problem = target.problem();
        this.own = own;
        this.remote = remote;
        this.ledger = new RunLedger(bucket.name(), MigrationProgress.START, _ -> {}, _ -> {});
        ledger.limitRate(target.rate());
        this.queues =
                IntStream.range(0, metadata.objectPartitions())
                        .mapToObj(
                                partition -> new QueueReader(metadata, bucket.bucket(), partition))
                        .toList();
        this.loop = new PollLoop("replication of " + bucket.name(), this::round);
    }

    /** Applies a new rate, and returns false if the stored target needs another instance. */
    boolean follow(ReplicationTarget stored) {
        ledger.limitRate(stored.rate());
        return stored.scan().id().equals(target.scan().id()) && !stored.paused();
    }

    private Duration round() {
        Duration delay = BACKOFF;
        try {
            abortUploads();
            delay = work() ? Duration.ZERO : IDLE_POLL;
        } catch (IOException e) {
            problem = "retrying: " + e.getMessage();
        }
        if (!Thread.currentThread().isInterrupted()) {
            save();
        }
        return delay;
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
            return false;
        }
        scan = scan.forRules(rules);
        List<Unreplicated> due = queues.stream().flatMap(queue -> queue.next().stream()).toList();
        Link link = due.isEmpty() && scan.done() ? null : link(rules);
        if (link != null) {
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
        return (link != null && !scan.done())
                || queues.stream().anyMatch(QueueReader::isWithinPass);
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
                                bucket.bucket(), "", "", scan.after(), null, ListQuery.KEYS_MAX));
        // The next page starts after the last key, which may have more versions than are listed.
        List<String> due =
                page.entries().stream()
                        .filter(one ->
                                KeyReplication.isCompared(link, scope, one)
                                        || one.key().equals(page.nextKeyMarker()))
                        .map(ListedVersion::key)
                        .distinct()
                        .toList();
        ParallelKeys.forEach(due, key -> replicate(link, key, scope, 0, false));
        scan =
                new Scan(
                        scan.id(),
                        scan.rules(),
                        scan.scope(),
                        page.truncated() ? page.nextKeyMarker() : "",
                        scan.keyCount()
                                + page.entries().stream()
                                        .map(ListedVersion::key)
                                        .distinct()
                                        .count(),
                        !page.truncated());
    }

    private void replicate(
            Link link, String key, Scope scope, long fromSequence, boolean clearsProblem)
            throws IOException {
        new KeyReplication(link, key, scope)
                .run(fromSequence)
                .or(() -> clearsProblem ? Optional.of("") : Optional.empty())
                .ifPresent(outcome -> problem = outcome);
    }

    private void save() {
        String text = problem.substring(0, Math.min(problem.length(), PROBLEM_CHARS_MAX));
        long ageNs = System.nanoTime() - savedNs;
        boolean isScanDue = !scan.equals(saved.scan()) && (scan.done() || ageNs > SCAN_SAVE_NS);
        boolean isProblemDue =
                !text.equals(saved.problem())
                        && (saved.problem().isEmpty()
                                || ageNs > (text.isEmpty() ? SCAN_SAVE_NS : PROBLEM_SAVE_NS));
        if (isScanDue || isProblemDue) {
            if (isProblemDue && !text.isEmpty()) {
                LOG.warn("replication of {}: {}", bucket.name(), text);
            }
            var _ =
                    ReplicationTarget.store(metadata)
                            .update(
                                    bucket.name(),
                                    found ->
                                            found.filter(one -> one.scan().id().equals(scan.id()))
                                                    .map(one -> one.withProgress(scan, text)));
            saved = saved.withProgress(scan, text);
            savedNs = System.nanoTime();
        }
    }

    @Override
    public void close() {
        loop.close();
        keys.close();
        remote.close();
    }
}
