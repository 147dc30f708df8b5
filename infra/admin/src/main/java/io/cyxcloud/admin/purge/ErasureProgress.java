package io.cyxcloud.admin.purge;

import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.backup.purge.core.PendingErasures;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.purge.PurgeEvent;
import io.cyxcloud.events.purge.PurgeState;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ObjectName;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.query.MetadataResponse.ErasuresResponse;
import io.cyxcloud.placement.client.ErasureClient;
import io.cyxcloud.placement.client.SharedErasures;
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
        EventTail.readAll(
                context.kafka(),
                Topics.ERASURES,
                (at, _, event) -> state.updateAndGet(before -> before.apply(at.offset(), event)));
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
                config.history().purgeDeadline().toMillis(),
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
                    "the purge was accepted, but its copies cannot be listed: %s; run 'cyxcloud purges --wait' to list them"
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
                    "cannot append to %s: %s; purges that were accepted still complete by their deadline"
                            .formatted(Topics.ERASURES, e.getCause()),
                    e);
        }
    }

    PurgeApi.Completion completion(PurgeApi.Ticket given) {
        List<ErasuresResponse> now = pending(1);
        PurgeState state = state();
        PurgeApi.Ticket ticket =
                given.offsets().isEmpty()
                        ? new PurgeApi.Ticket(
                                now.stream().map(ErasuresResponse::lastOffset).toList(),
                                state.requestOffset())
                        : given;
        if (ticket.offsets().size() != now.size()) {
            throw AdminException.invalid("offsets: use the ticket of an earlier response");
        }
        if (state.finishedOffset() >= ticket.purgeOffset()
                && IntStream.range(0, now.size())
                        .noneMatch(p -> now.get(p).hasPendingUpTo(ticket.offsets().get(p)))) {
            return new PurgeApi.Completion(ticket, true, "");
        }
        return new PurgeApi.Completion(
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
