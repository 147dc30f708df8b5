package io.cyxcloud.jobs.packing;

import io.cyxcloud.events.bucket.BucketEvent;
import io.cyxcloud.events.bucket.BucketEvent.BucketCreated;
import io.cyxcloud.events.bucket.BucketEvent.BucketDeleted;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.ingest.api.StreamCopier;
import io.cyxcloud.ingest.pack.PackStore;
import io.cyxcloud.jobs.engine.GatewayElection;
import io.cyxcloud.jobs.engine.PollLoop;
import io.cyxcloud.placement.api.Metadata;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link PackingPass} and a {@link TransitionPass} periodically. Each has its own thread, so
 * that a long transition delays no purge. Thread-safe.
 */
public final class BackgroundPacker implements GatewayElection.Task {
    private static final Logger LOG = LoggerFactory.getLogger(BackgroundPacker.class);
    private static final int BACKOFF_FACTOR_MAX = 16;
    private static final int UNREADABLE_RETRY_PASSES = 40;

    private final PackerConfig config;
    private final Metadata metadata;
    private final PackStore store;
    private final PackerCounts counts;
    private final StreamCopier copier;
    private final PackerCounts transitionCounts;
    private final Map<BucketId, BucketCreated> buckets = new ConcurrentHashMap<>();

    // confined to the packing thread
    private final Set<StreamId> unreadable = new HashSet<>();
    private long passCount;
    private int backoffFactor = 1;

    /** Does not own the metadata client or the store. */
    public BackgroundPacker(
            PackerConfig config,
            Metadata metadata,
            PackStore store,
            StreamCopier copier,
            PackerCounts counts,
            PackerCounts transitionCounts) {
        this.config = config;
        this.metadata = metadata;
        this.store = store;
        this.counts = counts;
        this.copier = copier;
        this.transitionCounts = transitionCounts;
    }

    @Override
    public void apply(BucketEvent event) {
        if (event instanceof BucketCreated created) {
            buckets.put(created.bucket(), created);
        } else if (event instanceof BucketDeleted deleted) {
            buckets.remove(deleted.bucket());
        }
    }

    @Override
    public List<PollLoop> start() {
        // The first pause is short, or a gateway that restarts often would never get to a pass.
        Duration first = Collections.min(List.of(config.every(), config.transitionEvery()));
        return List.of(
                new PollLoop("packing", config.every(), this::pack),
                new PollLoop("transitions", first, this::transition));
    }

    private Duration transition() {
        TransitionPass.Packs packs = TransitionPass.packsOf(store, metadata);
        try {
            new TransitionPass(config, metadata, packs, copier, buckets, transitionCounts).run();
        } catch (IOException | RuntimeException e) {
            report("lifecycle transitions", transitionCounts, e);
        }
        return config.transitionEvery();
    }

    private Duration pack() throws InterruptedException {
        if (passCount++ % UNREADABLE_RETRY_PASSES == 0) {
            unreadable.clear();
        }
        long versionsBefore = counts.versions().sum();
        long bytesBefore = counts.bytes().sum();
        try {
            new PackingPass(config, metadata, store, buckets, unreadable, counts)
                    .run(System.currentTimeMillis(), metadata.logMs());
        } catch (IOException | RuntimeException e) {
            report("packing", counts, e);
        }
        // Writing packs in vain must not repeat at the full rate.
        boolean wasInVain =
                counts.versions().sum() == versionsBefore && counts.bytes().sum() > bytesBefore;
        backoffFactor = wasInVain ? Math.min(2 * backoffFactor, BACKOFF_FACTOR_MAX) : 1;
        return config.every().multipliedBy(backoffFactor);
    }

    private static void report(String work, PackerCounts counts, Exception failure) {
        if (!Thread.currentThread().isInterrupted()) {
            counts.failures().increment();
            LOG.warn("{} failed; retrying later: {}", work, failure.toString());
        }
    }
}
