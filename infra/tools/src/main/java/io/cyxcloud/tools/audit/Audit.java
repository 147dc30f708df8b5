package io.cyxcloud.tools.audit;

import io.cyxcloud.backup.files.FileStreamIds;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.NoSuchBucketException;
import io.cyxcloud.placement.api.query.ListedUpload;
import io.cyxcloud.placement.api.query.ListedVersion;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBuckets;
import io.cyxcloud.placement.api.query.PartPage;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.runtime.scratch.Scratch;
import io.cyxcloud.shardstore.client.ShardClient;
import io.cyxcloud.tools.audit.core.Finding;
import io.cyxcloud.tools.audit.core.StreamUse;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A read-only audit that compares objects, metadata and disks. It checks both directions: shards
 * that metadata expects must be on the disks, and shards on the disks must be in metadata. Every
 * finding is rechecked before it is reported.
 *
 * <p>Objects, chunks and inventories are read in pages, with a bounded number of concurrent
 * streams, so memory use does not grow with the cluster. Blocking and not thread-safe.
 */
public final class Audit implements AutoCloseable {
    /** Long enough for an acknowledgement in flight to be logged and folded. */
    private static final Duration RECHECK_DELAY = Duration.ofSeconds(3);

    private static final int BUCKETS_PER_PAGE = 1_000;

    /**
     * The audit's counts and findings.
     *
     * @param complete whether the audit was complete; false if it stopped because of too many
     *     findings
     */
    public record Result(
            long streams,
            long chunks,
            long shards,
            long inventoried,
            long bytesRead,
            List<Finding> findings,
            boolean complete) {
        public Result {
            findings = List.copyOf(findings);
        }
    }

    private final Scratch scratch = new Scratch();
    private final Metadata metadata;
    private final BucketStreamScanner scanner;
    private final DiskShards disks;
    private final StreamAudit streams;
    private final DiskAudit inventories;
    private final AuditCounts counts = new AuditCounts();
    private final Findings findings = Findings.perUse();
    private final Consumer<Result> progress;

    /**
     * Creates an audit. The caller keeps ownership of the metadata and shard clients.
     *
     * @param deep whether disks read and verify every byte of referenced shards
     * @param progress called about once per second
     */
    public Audit(
            Metadata metadata,
            ShardClient client,
            Supplier<ClusterMap> map,
            boolean deep,
            Consumer<Result> progress) {
        this.metadata = metadata;
        this.scanner = new BucketStreamScanner(metadata);
        this.disks = new DiskShards(client, map);
        this.streams = new StreamAudit(metadata, disks, counts, scratch, deep);
        this.inventories = new DiskAudit(metadata, disks, counts);
        this.progress = progress;
    }

    /**
     * Audits all buckets and all disk inventories, except the backups of replaced logs. A restored
     * log names files that the lost log had deleted, which could crowd out all other findings.
     *
     * @param log the current log
     */
    public Result all(LogId log) throws InterruptedException {
        findings.ignore(FileStreamIds.replacedBy(log));
        Stream<BucketRow> buckets =
                metadata.bucketPages(new FindBuckets("", "", null, BUCKETS_PER_PAGE))
                        .flatMap(List::stream)
                        // unless it is resolved, a bucket whose deletion is pending looks deleted
                        .flatMap(listed -> metadata.resolve(listed.name()).stream());
        return run(
                Stream.concat(Stream.of(BucketRow.SYSTEM), buckets).iterator(),
                disks.map().disks());
    }

    /** Audits the streams that one bucket references. */
    public Result of(BucketRow bucket) throws InterruptedException {
        return run(List.of(bucket).iterator(), List.of());
    }

    @Override
    public void close() {
        scratch.close();
    }

    private Result run(Iterator<BucketRow> buckets, List<DiskInfo> members)
            throws InterruptedException {
        try (AuditWorkerPool workers = newWorkerPool()) {
            AuditVisitor listed = new AuditVisitor(workers);
            while (buckets.hasNext() && !listed.isFull()) {
                try {
                    BucketRow bucket = buckets.next();
                    scanner.scan(bucket, listed);
                    scanner.scan(bucket.withBucket(bucket.bucket().retained()), listed);
                } catch (NoSuchBucketException e) {
                    // the bucket was deleted during the audit
                }
            }
            for (DiskInfo member : members) {
                if (disks.shouldQuery(member.id())) {
                    workers.run(() -> inventories.check(member.id(), findings));
                }
            }
            workers.finish();
        }
        boolean complete = !findings.isFull();
        Findings confirmed = Findings.perSubject();
        if (findings.count() > 0) {
            recheck(confirmed);
        }
        disks.skipped().findings(disks.map(), !members.isEmpty()).forEach(confirmed::add);
        return result(confirmed.all(), complete);
    }

    private void recheck(Findings confirmed) throws InterruptedException {
        Thread.sleep(RECHECK_DELAY);
        disks.resetUnresponsive();
        FindingRechecker recheck =
                new FindingRechecker(new ClusterRecheckSources(metadata, scanner, disks));
        try (AuditWorkerPool workers = newWorkerPool()) {
            for (Finding finding : findings.all()) {
                workers.run(() -> recheck.recheck(finding).forEach(confirmed::add));
            }
            workers.finish();
        }
    }

    private Result result(List<Finding> found, boolean complete) {
        return new Result(
                counts.streams.sum(),
                counts.chunks.sum(),
                counts.shards.sum(),
                counts.inventoried.sum(),
                counts.bytesRead.sum(),
                found,
                complete);
    }

    private AuditWorkerPool newWorkerPool() {
        return new AuditWorkerPool(findings, () -> progress.accept(result(findings.all(), false)));
    }

    /** Submits each listed stream to the worker pool. */
    private final class AuditVisitor implements BucketStreamScanner.Visitor {
        private final AuditWorkerPool workers;

        AuditVisitor(AuditWorkerPool workers) {
            this.workers = workers;
        }

        @Override
        public void packed(StreamUse use) {
            if (!streams.isKnownIntact(use.stream())) {
                workers.run(() -> streams.check(use, findings));
            }
        }

        @Override
        public void version(BucketRow bucket, ListedVersion version) {
            workers.run(() ->
                    scanner.uses(bucket, version.key(), version.name())
                            .forEach(use -> streams.check(use, findings)));
        }

        @Override
        public void upload(BucketRow bucket, ListedUpload upload) {
            int after = 0;
            while (!isFull()) {
                Optional<PartPage> page =
                        scanner.parts(bucket.bucket(), upload.key(), upload.upload(), after);
                if (page.isEmpty() || page.get().parts().isEmpty()) {
                    return;
                }
                for (UploadPart part : page.get().parts()) {
                    for (StreamManifest stream : part.streams()) {
                        StreamUse use =
                                new StreamUse.OfPart(
                                        bucket.name(),
                                        bucket.bucket(),
                                        upload.key(),
                                        upload.upload(),
                                        part.number(),
                                        stream);
                        workers.run(() -> streams.check(use, findings));
                    }
                }
                if (!page.get().truncated()) {
                    return;
                }
                after = page.get().parts().getLast().number();
            }
        }

        @Override
        public boolean isFull() {
            workers.rethrow();
            workers.reportProgress();
            return findings.isFull();
        }
    }
}
