package io.cyxcloud.admin.purge;

import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.backup.purge.core.PendingPurges;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.purge.PurgeEvent;
import io.cyxcloud.events.purge.PurgeState;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ObjectName;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.query.MetadataResponse.PurgesResponse;
import io.cyxcloud.placement.client.PurgeClient;
import io.cyxcloud.placement.client.SharedPurges;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.error.OperatorException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Requests purges and follows their progress. Blocking and thread-safe. */
final class PurgeProgress implements AutoCloseable {
    private static final Duration QUERY_DEADLINE = Duration.ofSeconds(10);

    private final CyxConfig config;
    private final ProcessContext context;
    private final EventLog log;
    private final PurgeClient metadata;

    /** Does not own the context. */
    PurgeProgress(CyxConfig config, ProcessContext context) {
        this.config = config;
        this.context = context;
        this.log = context.foregroundLog();
        this.metadata = ProcessContext.purges(config, QUERY_DEADLINE);
    }

    /** Reads the topic from its start, because it may have been truncated since the last call. */
    PurgeState state() {
        AtomicReference<PurgeState> state = new AtomicReference<>(PurgeState.INITIAL);
        EventTail.readAll(
                context.kafka(),
                Topics.PURGES,
                (at, _, event) -> state.updateAndGet(before -> before.apply(at.offset(), event)));
        return Objects.requireNonNull(state.get());
    }

    /** Returns up to {@code countMax} pending purges of each object partition. */
    List<PurgesResponse> pending(int countMax) {
        return context.metadata(config)
                .acrossPartitions(count -> metadata.pending(count, countMax, false));
    }

    PendingPurges summary(List<PurgesResponse> partitions, PurgeState state) {
        return PendingPurges.of(
                partitions,
                state,
                config.history().purgeDeadline().toMillis(),
                System.currentTimeMillis());
    }

    /** Returns the copies that keep bytes of a purged key, or of all purged keys if it is null. */
    CopyReport copies(@Nullable ObjectName purged) {
        try {
            return CopyReport.of(
                    SharedPurges.find(context.metadata(config), metadata, purged),
                    context.metadata(config));
        } catch (MetadataUnavailableException e) {
            throw new OperatorException(
                    "the purge was accepted, but its copies cannot be listed: %s; run 'cyxcloud purges --wait' to list them"
                            .formatted(e.getMessage()),
                    e);
        }
    }

    /** Appends an event, and returns once it is durable. */
    void append(PurgeEvent event) throws InterruptedException {
        try {
            var _ = log.append(Topics.PURGES, 0, RecordKeys.ofText("purge"), event).get();
        } catch (ExecutionException e) {
            throw new OperatorException(
                    "cannot append to %s: %s; purges that were accepted still complete by their deadline"
                            .formatted(Topics.PURGES, e.getCause()),
                    e);
        }
    }

    PurgeApi.Completion completion(PurgeApi.Ticket given) {
        List<PurgesResponse> now = pending(1);
        PurgeState state = state();
        PurgeApi.Ticket ticket =
                given.offsets().isEmpty()
                        ? new PurgeApi.Ticket(
                                now.stream().map(PurgesResponse::lastOffset).toList(),
                                state.requestOffset())
                        : given;
        // A pending purge stays in its partition when the count grows.
        if (ticket.offsets().size() > now.size()) {
            throw AdminException.invalid("offsets: use the ticket of an earlier response");
        }
        if (state.finishedOffset() >= ticket.purgeOffset()
                && IntStream.range(0, ticket.offsets().size())
                        .noneMatch(p -> now.get(p).hasPendingUpTo(ticket.offsets().get(p)))) {
            return new PurgeApi.Completion(ticket, true, "");
        }
        return new PurgeApi.Completion(
                ticket,
                false,
                state.isRequested() && state.waitingFor().isEmpty()
                        ? PendingPurges.NOT_BEGUN
                        : summary(now, state).cause());
    }

    @Override
    public void close() {
        metadata.close();
    }
}
