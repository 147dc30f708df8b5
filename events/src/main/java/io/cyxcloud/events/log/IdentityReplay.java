package io.cyxcloud.events.log;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.identity.IdentityEvent.IdentitiesRestated;
import io.cyxcloud.events.topic.Topics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Folds {@code cyx.identity-events} from any offset. It yields a state only if it has begun at the
 * origin, or has passed all pages of one snapshot. Not thread-safe.
 */
public final class IdentityReplay<S> {
    private static final AvroCodec<IdentityEvent> CODEC = AvroCodec.forEvents(IdentityEvent.class);

    private final RecordDecoder<IdentityEvent> decoder =
            RecordDecoder.lenient(Topics.IDENTITY_EVENTS, () -> 1);
    private final Supplier<S> empty;
    private final BiConsumer<S, IdentityEvent> fold;
    private @Nullable S state;

    /** The first subject that the state lacks; empty if it is complete. */
    private String next = "";

    /** Prepares for the records from an offset on. */
    public IdentityReplay(long offset, Supplier<S> empty, BiConsumer<S, IdentityEvent> fold) {
        this.empty = empty;
        this.fold = fold;
        this.state = offset == 0 ? empty.get() : null;
    }

    /** Opens a reader that fails instead of skipping records or reading their redacted copies. */
    public static LogReader reader(KafkaAccess kafka) {
        LogReader reader =
                LogReader.history(
                        new KafkaAccess(kafka.brokers(), kafka.properties(), null)
                                .withShortTimeout(),
                        "the identities",
                        Map.of(
                                ArchiveFallback.RESET,
                                ArchiveFallback.DIVERGENCE,
                                "fetch.max.wait.ms",
                                KafkaAccess.FOLLOW_WAIT_MS));
        reader.requireComplete(_ -> true);
        return reader;
    }

    /**
     * Folds all records that a {@link #reader} finds now. Blocking.
     *
     * @throws LogGapException if the topic is truncated meanwhile
     */
    public static <S> IdentityReplay<S> read(
            LogReader reader, Supplier<S> empty, BiConsumer<S, IdentityEvent> fold) {
        List<TopicPartition> partitions = reader.partitions(Topics.IDENTITY_EVENTS.name());
        if (partitions.isEmpty()) {
            throw new IllegalStateException(
                    "there is no topic %s; run 'cyxcloud topics create'"
                            .formatted(Topics.IDENTITY_EVENTS));
        }
        reader.assign(partitions);
        reader.seek(reader.beginningOffsets(partitions));
        var replay = new IdentityReplay<>(reader.position(partitions.getFirst()), empty, fold);
        reader.catchUp(replay::accept);
        return replay;
    }

    /** Folds the next committed record. */
    public void accept(ConsumerRecord<byte[], byte[]> record) {
        if (RecordCursor.replacesOrigin(record)) {
            state = null;
        }
        decoder.read(record).ifPresent(this::apply);
    }

    /** Returns the state if it is complete. Later records change it in place. */
    public Optional<S> state() {
        return next.isEmpty() ? Optional.ofNullable(state) : Optional.empty();
    }

    /** Returns the {@link #state}, or throws {@link IllegalStateException}. */
    public S requireState() {
        return state().orElseThrow(() ->
                new IllegalStateException(
                        Topics.IDENTITY_EVENTS + " is truncated, and has no complete snapshot"));
    }

    private void apply(IdentityEvent event) {
        if (event instanceof IdentitiesRestated page) {
            if (state().isEmpty()) {
                restate(page);
            }
        } else if (state != null && !isRestatedLater(event)) {
            fold.accept(state, event);
        }
    }

    private void restate(IdentitiesRestated page) {
        S partial = page.from().isEmpty() ? empty.get() : page.from().equals(next) ? state : null;
        if (partial != null) {
            page.events()
                    .forEach(event -> fold.accept(partial, CODEC.decodeExactly(event.toArray())));
        }
        state = partial;
        next = page.next();
    }

    /** Only the events of keys depend on earlier ones. All others can be applied twice. */
    private boolean isRestatedLater(IdentityEvent event) {
        return !next.isEmpty()
                && event instanceof IdentityEvent.ForKey key
                && IdentitiesRestated.subjectOfKey(key.accessKey()).compareTo(next) >= 0;
    }
}
