package io.cyxcloud.backup.purge;

import io.cyxcloud.backup.checkpoint.CheckpointLeader;
import io.cyxcloud.backup.checkpoint.LeaderTask;
import io.cyxcloud.backup.purge.core.PendingPurges;
import io.cyxcloud.events.log.IntegrityView;
import io.cyxcloud.events.purge.PurgeEvent.PurgeWaiting;
import io.cyxcloud.events.purge.PurgeState;
import io.cyxcloud.placement.api.CommandLog;
import io.cyxcloud.placement.api.QueryEndpoint;
import io.cyxcloud.placement.api.query.MetadataResponse.PurgesResponse;
import io.cyxcloud.placement.client.PurgeClient;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.sections.TlsSection;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.shardstore.client.ShardClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link Purge} when an operator requests one or a purge is due, and publishes what it waits
 * for. Confined to the leader's thread.
 */
public final class PurgeTask implements LeaderTask {
    private static final Logger LOG = LoggerFactory.getLogger(PurgeTask.class);

    private static final Duration QUERY_DEADLINE = Duration.ofSeconds(10);
    private static final long IDLE_CHECK_MS_MAX = 60_000;
    private static final long POLL_MS_MAX = 30_000;
    private static final long RETRY_MS_MIN = 2_000;
    private static final long RETRY_MS_MAX = 300_000;

    private final Duration deadline;
    private final Supplier<PurgeContext> contexts;
    private final Consumer<PurgeWaiting> waits;
    private final StorePurgeAgent agent;
    private @Nullable PurgeContext context;
    private @Nullable PassQueue purge;
    private long nextNs = System.nanoTime();
    private long seenRequestOffset = -1;
    private long retryMs = RETRY_MS_MIN;

    /** The state may lag behind this leader's own {@code PurgeFinished}. */
    private long finishedOffset = -1;

    private String published = "";
    private long publishedNs;

    public PurgeTask(
            CyxConfig config, ProcessContext process, ShardClient shards, StorePurgeAgent agent) {
        this(
                config.history().purgeDeadline(),
                () -> connect(config, process, shards),
                waiting -> {
                    var _ = PurgeContext.send(process.foregroundLog(), waiting);
                },
                agent);
    }

    PurgeTask(
            Duration deadline,
            Supplier<PurgeContext> contexts,
            Consumer<PurgeWaiting> waits,
            StorePurgeAgent agent) {
        this.deadline = deadline;
        this.contexts = contexts;
        this.waits = waits;
        this.agent = agent;
    }

    /**
     * A failure is reported as the cause of the wait, and does not delay the leader's other work.
     */
    @Override
    public void run(CheckpointLeader leader) throws InterruptedException {
        PurgeState state = agent.state();
        if (state == null
                || (System.nanoTime() - nextNs < 0 && state.requestOffset() == seenRequestOffset)) {
            return;
        }
        seenRequestOffset = state.requestOffset();
        long pauseMs;
        try {
            pauseMs = advance(leader, state, leader.stableSinceMs().isEmpty());
            retryMs = RETRY_MS_MIN;
        } catch (IOException | RuntimeException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            LOG.warn("cannot complete purges; retrying: {}", e.toString());
            if (purge != null) {
                publish("a retry after this error: " + e.getMessage());
            }
            pauseMs = retryMs;
            retryMs = Math.min(2 * retryMs, RETRY_MS_MAX);
        }
        nextNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(pauseMs);
    }

    @Override
    public void reset() {
        abandonPass();
        if (context != null) {
            context.metadata().close();
            context = null;
        }
        published = "";
        finishedOffset = -1;
        nextNs = System.nanoTime();
    }

    private void abandonPass() {
        if (purge != null) {
            purge.close();
            purge = null;
        }
    }

    /** Returns the pause before the next call, in ms. */
    long advance(CheckpointLeader leader, PurgeState state, boolean isGrowing)
            throws IOException, InterruptedException {
        // A growth could copy rows to where a pass has already been.
        if (isGrowing) {
            abandonPass();
            if (state.isRequested() && state.requestOffset() > finishedOffset) {
                publish("the growth of the partition count");
            }
            return 0;
        }
        if (purge == null) {
            List<PurgesResponse> purges = context().pending(false);
            var pending =
                    PendingPurges.of(
                            purges, state, deadline.toMillis(), System.currentTimeMillis());
            boolean isRequested = state.isRequested() && state.requestOffset() > finishedOffset;
            if (!isRequested && !pending.isDue()) {
                return Math.min(IDLE_CHECK_MS_MAX, pending.deadlineMs() / 20);
            }
            LOG.info("purging the cluster's disks for {} purges", pending.count());
            purge = new PassQueue(begin(state, purges), deadline);
        }
        Optional<String> waitingFor =
                purge.advance(
                        leader,
                        state.requestOffset(),
                        () -> begin(state, context().pending(false)),
                        System.nanoTime());
        if (waitingFor.isPresent()) {
            publish(waitingFor.get());
            return Math.min(
                    POLL_MS_MAX,
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - publishedNs) / 10);
        }
        LOG.info("the purge is complete");
        finishedOffset = purge.requestOffset();
        purge = purge.rest();
        published = "";
        return 0;
    }

    private Purge begin(PurgeState state, List<PurgesResponse> purges) {
        return new Purge(context(), agent, this::publish, state.requestOffset(), purges);
    }

    /** Publishes the cause of the wait. Repeats it, because it can outlast the topic's records. */
    private void publish(String waitingFor) {
        if (!waitingFor.equals(published)
                || System.nanoTime() - publishedNs > TimeUnit.HOURS.toNanos(1)) {
            waits.accept(new PurgeWaiting(waitingFor));
            published = waitingFor;
            publishedNs = System.nanoTime();
        }
    }

    private PurgeContext context() {
        if (context == null) {
            context = contexts.get();
        }
        return context;
    }

    private static PurgeContext connect(
            CyxConfig config, ProcessContext process, ShardClient shards) {
        var own =
                new QueryEndpoint(
                        config.machine().roleAddress(),
                        config.machine().portOr(CyxConfig.Metadata.PORT));
        return new PurgeContext(
                process.kafka(),
                process.foregroundLog(),
                CommandLog.pinnedTo(
                        process.foregroundLog(), IntegrityView.read(process.kafka()).recoveredMs()),
                PurgeClient.connect(List.of(own), TlsSection.files(config.tls()), QUERY_DEADLINE),
                () -> process.cluster().map(),
                shards,
                () -> process.metadata(config),
                config.ingest().lease().toMillis());
    }
}
