package io.cyxcloud.infra.audit;

import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.query.ListedUpload;
import io.cyxcloud.events.query.ListedVersion;
import io.cyxcloud.events.query.MetadataQuery.FindBuckets;
import io.cyxcloud.events.query.PartPage;
import io.cyxcloud.events.state.BucketRow;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.infra.audit.core.Finding;
import io.cyxcloud.infra.audit.core.StreamUse;
import io.cyxcloud.placement.client.Metadata;
import io.cyxcloud.placement.client.NoSuchBucketException;
import io.cyxcloud.shardstore.client.ShardClient;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A read-only audit that compares objects, metadata and disks. It checks both directions: shards that metadata expects must be on the nodes, and shards on the nodes must be in metadata. Every finding is rechecked before it is reported.
 * 
 * <p>Objects, chunks and inventories are read in pages, with a bounded number of concurrent streams, so memory use does not grow with the cluster. Blocking and not thread-safe.
 */
public final class Audit {
    /**
 * Long enough for an acknowledgement in flight to be logged and folded.
 */
    private static final Duration SECOND_LOOK_AFTER = Duration.ofSeconds(3);

    private static final int BUCKETS_PER_PAGE = 1_000;

    /**
 * The audit's counts and findings.
 * @param whole whether the audit was complete; false if it stopped because of too many findings
 */
    public record Result(
            long streams,
            long chunks,
            long shards,
            long inventoried,
            long bytesRead,
            List<Finding> findings,
            boolean whole) {
        public Result {
            findings = List.copyOf(findings);
        }
    }

    private final Metadata metadata;
    private final StreamWalk walk;
    private final NodeShards nodes;
    private final StreamAudit streams;
    private final NodeAudit inventories;
    private final AuditCounts counts = new AuditCounts();
    private final Findings findings = Findings.ofEachUse();
    private final Consumer<Result> progress;

    /**
 * Creates an audit. The caller keeps ownership of the metadata and shard clients.
 * @param deep whether nodes read and verify every byte of referenced shards
 * @param progress called about once per second
 */
    public Audit(
            Metadata metadata,
            ShardClient client,
            Supplier<ClusterMap> map,
            boolean deep,
            Consumer<Result> progress) {
        this.metadata = metadata;
        this.walk = new StreamWalk(metadata);
        this.nodes = new NodeShards(client, map);
        this.streams = new StreamAudit(metadata, nodes, counts, deep);
        this.inventories = new NodeAudit(metadata, nodes, counts);
        this.progress = progress;
    }

    /**
 * Audits all buckets and all node inventories.
 */
    public Result all() throws InterruptedException {
        Stream<BucketRow> buckets =
                metadata.bucketPages(new FindBuckets("", "", null, BUCKETS_PER_PAGE))
                        .flatMap(List::stream)
                        // unless it is resolved, a bucket whose deletion is pending looks deleted
                        .flatMap(listed -> metadata.resolve(listed.name()).stream());
        return run(buckets.iterator(), nodes.map().nodes());
    }

    /**
 * Audits the streams that one bucket references.
 */
    public Result of(BucketRow bucket) throws InterruptedException {
        return run(List.of(bucket).iterator(), List.of());
    }

    private Result run(Iterator<BucketRow> buckets, List<NodeInfo> members)
            throws InterruptedException {
        try (Crew crew = crew()) {
            Listed listed = new Listed(crew);
            while (buckets.hasNext() && !listed.isFull()) {
                try {
                    walk.walk(buckets.next(), listed);
                } catch (NoSuchBucketException e) {
                    // the bucket was deleted during the audit
                }
            }
            for (NodeInfo member : members) {
                if (nodes.answers(member.id())) {
                    crew.run(() -> inventories.look(member.id(), findings));
                }
            }
            crew.finish();
        }
        boolean whole = !findings.isFull();
        Findings left = Findings.ofEachSubject();
        if (findings.count() > 0) {
            lookAgain(left);
        }
        nodes.passedOver().findings(nodes.map(), !members.isEmpty()).forEach(left::add);
        return result(left.all(), whole);
    }

    private void lookAgain(Findings left) throws InterruptedException {
        Thread.sleep(SECOND_LOOK_AFTER);
        nodes.forgive();
        SecondLook again = new SecondLook(new AskedAgain(metadata, walk, nodes));
        try (Crew crew = crew()) {
            for (Finding finding : findings.all()) {
                crew.run(() -> again.left(finding).forEach(left::add));
            }
            crew.finish();
        }
    }

    private Result result(List<Finding> found, boolean whole) {
        return new Result(
                counts.streams.sum(),
                counts.chunks.sum(),
                counts.shards.sum(),
                counts.inventoried.sum(),
                counts.bytesRead.sum(),
                found,
                whole);
    }

    private Crew crew() {
        return new Crew(findings, () -> progress.accept(result(findings.all(), false)));
    }

    /**
 * Submits each listed stream to the worker pool.
 */
    private final class Listed implements StreamWalk.Visitor {
        private final Crew crew;

        Listed(Crew crew) {
            this.crew = crew;
        }

        @Override
        public void version(BucketRow bucket, ListedVersion version) {
            crew.run(() ->
                    walk.uses(bucket, version.key(), version.name())
                            .forEach(use -> streams.look(use, findings)));
        }

        @Override
        public void upload(BucketRow bucket, ListedUpload upload) {
            int after = 0;
            while (!isFull()) {
                Optional<PartPage> page =
                        walk.parts(bucket.bucket(), upload.key(), upload.upload(), after);
                if (page.isEmpty() || page.get().parts().isEmpty()) {
                    return;
                }
                for (UploadPart part : page.get().parts()) {
                    StreamUse use =
                            new StreamUse.OfPart(
                                    bucket.name(),
                                    bucket.bucket(),
                                    upload.key(),
                                    upload.upload(),
                                    part.number(),
                                    part.stream());
                    crew.run(() -> streams.look(use, findings));
                }
                if (!page.get().truncated()) {
                    return;
                }
                after = page.get().parts().getLast().number();
            }
        }

        @Override
        public boolean isFull() {
            crew.rethrow();
            return findings.isFull();
        }
    }
}
