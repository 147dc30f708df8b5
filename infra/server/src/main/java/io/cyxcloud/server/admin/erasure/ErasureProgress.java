package io.cyxcloud.server.admin.erasure;

import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.purge.PurgeEvent;
import io.cyxcloud.events.purge.PurgeState;
import io.cyxcloud.events.query.MetadataResponse.ErasuresResponse;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ObjectName;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.client.ErasureClient;
import io.cyxcloud.placement.client.SharedErasures;
import io.cyxcloud.server.admin.api.AdminException;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.context.ProcessContext;
import io.cyxcloud.server.erasure.core.PendingErasures;
import io.cyxcloud.server.error.OperatorException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Requests purges and follows their progress. Blocking and thread-safe. */
final class ErasureProgress implements AutoCloseable {
    private static final Duration QUERY_DEADLINE = Duration.ofSeconds(10);

    private final CyxConfig config;
    private final ProcessContext context;
    private final EventLog log;
    private final ErasureClient metadata;

    /** Does not own the context. */
    ErasureProgress(CyxConfig config, ProcessContext context) {
        this.config = config;
        this.context = context;
        this.log = context.foregroundLog();
        this.metadata = ProcessContext.erasures(config, QUERY_DEADLINE);
    }

    /** Reads the topic from its start, because it may have been truncated since the last call. */
    PurgeState state() {
        AtomicReference<PurgeState> state = new AtomicReference<>(PurgeState.INITIAL);
        EventTail<PurgeEvent> events =
                new EventTail<>(context.kafka(), Topics.ERASURES, EventTail.From.BEGINNING);
        try {
            events.drain((at, _, event) ->
                    state.updateAndGet(before -> before.apply(at.offset(), event)));
        } finally {
            events.closeIdle();
        }
        return Objects.requireNonNull(state.get());
    }

    /** Returns up to {@code countMax} pending erasures of each object partition. */
    List<ErasuresResponse> pending(int countMax) {
        return metadata.pending(log.partitionCount(Topics.OBJECT_COMMANDS), countMax, false);
    }

    PendingErasures summary(List<ErasuresResponse> partitions, PurgeState state) {
        return PendingErasures.of(
                partitions,
                state,
                config.log().erasureDeadline().toMillis(),
                System.currentTimeMillis());
    }

    /** Returns the copies that keep bytes of an erased key, or of all erased keys if it is null. */
    CopyReport copies(@Nullable ObjectName erased) {
        try {
            return CopyReport.of(
                    SharedErasures.find(context.commandLog(), metadata, erased),
                    context.metadata(config));
        } catch (MetadataUnavailableException e) {
            throw new OperatorException(
                    "the erasure was accepted, but its copies cannot be listed: %s; run 'cyxcloud erasures wait' to list them"
                            .formatted(e.getMessage()),
                    e);
        }
    }

    /** Appends an event, and returns once it is durable. */
    void append(PurgeEvent event) throws InterruptedException {
        try {
            var _ = log.append(Topics.ERASURES, 0, RecordKeys.ofText("purge"), event).get();
        } catch (ExecutionException e) {
            throw new OperatorException(
                    "cannot append to %s: %s; erasures that were accepted still complete by their deadline"
                            .formatted(Topics.ERASURES, e.getCause()),
                    e);
        }
    }

    ErasureApi.Completion completion(ErasureApi.Ticket given) {
        List<ErasuresResponse> now = pending(1);
        PurgeState state = state();
        ErasureApi.Ticket ticket =
                given.offsets().isEmpty()
                        ? new ErasureApi.Ticket(
                                now.stream().map(ErasuresResponse::lastOffset).toList(),
                                state.requestOffset())
                        : given;
        if (ticket.offsets().size() != now.size()) {
            throw AdminException.invalid("offsets: use the ticket of an earlier response");
        }
        if (state.finishedOffset() >= ticket.purgeOffset()
                && IntStream.range(0, now.size())
                        .noneMatch(p -> now.get(p).hasPendingUpTo(ticket.offsets().get(p)))) {
            return new ErasureApi.Completion(ticket, true, "");
        }
        return new ErasureApi.Completion(
                ticket,
                false,
                state.isRequested() && state.waitingFor().isEmpty()
                        ? PendingErasures.NOT_BEGUN
                        : summary(now, state).cause());
    }

    @Override
    public void close() {
        metadata.close();
    }
}
