package io.cyxcloud.jobs.packing;

import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.ingest.DataPath;
import io.cyxcloud.jobs.engine.BuiltInJob;
import io.cyxcloud.jobs.engine.BuiltInJob.Outcome;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBuckets;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.runtime.config.ResourceBudget;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the tasks that run a {@link PackingPass} and a {@link TransitionPass}. They belong to
 * separate jobs, so that a long transition delays no purge.
 *
 * @param path opens the data path, or returns the open one
 */
public record BackgroundPacker(PackerConfig config, Supplier<DataPath> path) {
    private static final Logger LOG = LoggerFactory.getLogger(BackgroundPacker.class);
    private static final int UNREADABLE_RETRY_PASSES = 40;

    /** The memory of a pass: the pack that it reads, two that it fills, and one that it writes. */
    private static final int PACKS_PER_PASS = 4;

    private interface Pass {
        void run(Map<BucketId, BucketRow> buckets) throws IOException, InterruptedException;
    }

    /**
     * Returns the tasks of the packing jobs by id; see {@link PartitionJobs}.
     *
     * @param budgetBytes limits the busy partitions that this worker packs at once
     */
    public Function<String, BuiltInJob.Task> packing(PackerCounts totals, long budgetBytes) {
        Semaphore slots = new Semaphore(slotCount(budgetBytes), true);
        return id -> {
            if (PartitionJobs.partitionOf(id).isEmpty()) {
                return packing(
                        totals.share(),
                        new Semaphore(1),
                        this::hasWork,
                        metadata -> jobs(metadata).divide(System.currentTimeMillis()));
            }
            int partition = PartitionJobs.partitionOf(id).orElseThrow();
            return packing(
                    totals.share(),
                    slots,
                    metadata -> PackingPass.isBusy(config, metadata, partition),
                    _ -> Set.of(partition));
        };
    }

    private int slotCount(long budgetBytes) {
        return Math.clamp(
                budgetBytes / config.packBytesMax() / PACKS_PER_PASS,
                1,
                2 * ResourceBudget.ofProcess().cores());
    }

    private boolean hasWork(Metadata metadata) {
        return PackingPass.hasWork(config, metadata, System.currentTimeMillis(), metadata.logMs())
                || jobs(metadata).exist();
    }

    private PartitionJobs jobs(Metadata metadata) {
        return new PartitionJobs(
                JobKind.PACKING,
                metadata,
                partition -> PackingPass.isBusy(config, metadata, partition));
    }

    private BuiltInJob.Task packing(
            PackerCounts counts,
            Semaphore slots,
            Predicate<Metadata> hasWork,
            Function<Metadata, Set<Integer>> partitions) {
        return new BuiltInJob.Task() {
            private final Set<StreamId> unreadable = new HashSet<>();
            private long passCount;

            @Override
            public boolean hasWork(Metadata metadata, long doneMs) {
                return hasWork.test(metadata);
            }

            @Override
            public Outcome run(Metadata fenced, long doneMs) throws InterruptedException {
                if (passCount++ % UNREADABLE_RETRY_PASSES == 0) {
                    unreadable.clear();
                }
                long bytesBefore = counts.bytes().sum();
                Pass pass =
                        buckets ->
                                new PackingPass(
                                                config,
                                                fenced,
                                                path.get().packs(),
                                                buckets,
                                                unreadable,
                                                counts,
                                                () -> partitions.apply(fenced))
                                        .run(System.currentTimeMillis(), fenced.logMs());
                slots.acquire();
                try {
                    long moved = attempt("packing", pass, fenced, counts);
                    boolean wroteInVain = moved == 0 && counts.bytes().sum() > bytesBefore;
                    return new Outcome(moved, 0, wroteInVain, counts.takeFailure());
                } finally {
                    slots.release();
                }
            }
        };
    }

    /** Like {@link #packing}, for transitions. The budget limits this worker's copies. */
    public Function<String, BuiltInJob.Task> transitions(
            PackerCounts totals, long budgetBytes, DoubleSupplier throttle) {
        var slots = new TransitionSlots(slotCount(budgetBytes), throttle);
        return id -> transitions(totals.share(), slots, PartitionJobs.partitionOf(id));
    }

    private BuiltInJob.Task transitions(
            PackerCounts counts, TransitionSlots slots, OptionalInt partition) {
        return new BuiltInJob.Task() {
            @Override
            public boolean hasWork(Metadata metadata, long doneMs) {
                return TransitionPass.hasWork(metadata, partition);
            }

            @Override
            public Outcome run(Metadata fenced, long doneMs) throws InterruptedException {
                Pass pass =
                        buckets ->
                                new TransitionPass(
                                                config,
                                                fenced,
                                                TransitionPass.packsOf(path.get().packs(), fenced),
                                                path.get().copier(),
                                                buckets,
                                                counts,
                                                slots)
                                        .run(partition);
                long moved = attempt("lifecycle transitions", pass, fenced, counts);
                return new Outcome(moved, 0, false, counts.takeFailure());
            }
        };
    }

    /** Returns the number of versions that a pass moved, also if it then failed. */
    private static long attempt(String work, Pass pass, Metadata metadata, PackerCounts counts)
            throws InterruptedException {
        long versionsBefore = counts.versions().sum();
        try {
            pass.run(
                    metadata.bucketPages(new FindBuckets("", "", null, FindBuckets.COUNT_MAX))
                            .flatMap(List::stream)
                            .collect(Collectors.toMap(BucketRow::bucket, row -> row)));
        } catch (IOException | RuntimeException e) {
            if (!Thread.currentThread().isInterrupted()) {
                counts.addFailure(e);
                LOG.warn("{} failed; retrying later: {}", work, e.toString());
            }
        }
        return counts.versions().sum() - versionsBefore;
    }
}
