package io.cyxcloud.placement.store.live;

import io.cyxcloud.events.log.BurstClient;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Plural;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** The changelogs on real brokers. */
public final class KafkaChangelogs implements Changelogs {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final KafkaAccess kafka;
    private final AtomicReference<@Nullable Uuid> firstLogId = new AtomicReference<>();
    private final BurstClient<Admin> admin;
    private final ReentrantLock cursorLock = new ReentrantLock();
    private final BurstClient<RecordCursor> cursor; // used under cursorLock
    private final Map<TopicPartition, Turn> turns = new ConcurrentHashMap<>();

    /** The exclusive offsets that a group must commit before a store opens. */
    public record Turn(String group, Map<TopicPartition, Long> ends) {}

    public KafkaChangelogs(KafkaAccess kafka) {
        this(kafka, () -> kafka);
    }

    /** Takes the settings of each new client from {@code live}, except in {@link #connectAgain}. */
    public KafkaChangelogs(KafkaAccess kafka, Supplier<KafkaAccess> live) {
        this.kafka = kafka;
        Map<String, Integer> timeouts =
                Map.of(
                        "request.timeout.ms",
                        (int) TIMEOUT.toMillis(),
                        "default.api.timeout.ms",
                        (int) TIMEOUT.toMillis());
        this.admin =
                new BurstClient<>(
                        () -> Admin.create(live.get().with(timeouts)),
                        idle -> idle.close(Duration.ZERO));
        this.cursor =
                new BurstClient<>(
                        () -> RecordCursor.uncommitted(live.get(), TIMEOUT), RecordCursor::close);
    }

    /** Fails for good once the whole log has been replaced, so that no store is opened empty. */
    @Override
    public String topicId(TopicPartition changelog) throws IOException {
        String identity = Topics.LOG_INTEGRITY.name();
        var topics =
                admin.use(client ->
                        await(
                                client.describeTopics(List.of(changelog.topic(), identity))
                                        .allTopicNames()));
        Uuid logId = Objects.requireNonNull(topics.get(identity)).topicId();
        if (!firstLogId.compareAndSet(null, logId) && !logId.equals(firstLogId.get())) {
            throw new IOException(
                    "the brokers have another log than at this instance's start. Stop all roles, and restore a lost log with 'cyxcloud recover' and the disks' directories");
        }
        return Objects.requireNonNull(topics.get(changelog.topic())).topicId().toString();
    }

    /** Replaces the turns, by changelog partition. Call it while no store is being opened. */
    public void setTurns(Map<TopicPartition, Turn> next) {
        turns.clear();
        turns.putAll(next);
    }

    @Override
    public void requireTurn(TopicPartition changelog) throws IOException {
        Turn turn = turns.get(changelog);
        if (turn == null) {
            return;
        }
        Map<TopicPartition, OffsetAndMetadata> committed =
                admin.use(client ->
                        await(
                                client.listConsumerGroupOffsets(turn.group())
                                        .partitionsToOffsetAndMetadata()));
        for (Map.Entry<TopicPartition, Long> end : turn.ends().entrySet()) {
            OffsetAndMetadata at = committed.get(end.getKey());
            long remaining = end.getValue() - (at == null ? 0 : at.offset());
            if (remaining > 0) {
                throw new IOException(
                        "%s of %s must be folded first"
                                .formatted(Plural.of(remaining, "record"), end.getKey()));
            }
        }
        turns.remove(changelog, turn);
    }

    /** Throws if the whole log has been replaced, or if that is unknown. */
    public void requireSameLog() throws IOException {
        var _ = topicId(new TopicPartition(Topics.BUCKET_COMMANDS.name(), 0));
    }

    @Override
    public Extent extent(TopicPartition changelog) throws IOException {
        long start = offset(changelog, OffsetSpec.earliest());
        return new Extent(start, offset(changelog, OffsetSpec.latest()));
    }

    /** Ignores transactions: the marker that commits the record may not be written yet. */
    @Override
    public OptionalInt checksum(TopicPartition changelog, long offset) throws IOException {
        try {
            cursorLock.lockInterruptibly();
        } catch (InterruptedException e) {
            throw interrupted();
        }
        try {
            return cursor.use(opened -> {
                var _ = opened.open(changelog);
                ConsumerRecord<byte[], byte[]> record = opened.at(offset);
                requireRetained(opened, changelog, offset);
                return record == null
                        ? OptionalInt.empty()
                        : OptionalInt.of(ChangelogPosition.checksum(record.key(), record.value()));
            });
        } catch (KafkaException e) {
            throw new IOException("cannot read " + changelog + ": " + e.getMessage(), e);
        } finally {
            cursorLock.unlock();
        }
    }

    @Override
    public boolean isEmpty(TopicPartition changelog, long from, long to) throws IOException {
        try (RecordCursor committed = RecordCursor.committed(kafka, TIMEOUT)) {
            long stableEnd = committed.open(changelog);
            ConsumerRecord<byte[], byte[]> next = committed.from(from);
            requireRetained(committed, changelog, from);
            return (next == null ? stableEnd : next.offset()) >= to;
        } catch (KafkaException e) {
            throw new IOException("cannot read " + changelog + ": " + e.getMessage(), e);
        }
    }

    @Override
    public Changelogs connectAgain() {
        return new KafkaChangelogs(kafka);
    }

    @Override
    public void close() {
        // The clients close themselves when they are idle.
    }

    /** A cursor skips truncated offsets, which must not be taken for offsets without a record. */
    private static void requireRetained(RecordCursor cursor, TopicPartition changelog, long offset)
            throws IOException {
        if (offset < cursor.beginning()) {
            throw new IOException(changelog + " has been truncated past offset " + offset);
        }
    }

    private long offset(TopicPartition changelog, OffsetSpec spec) throws IOException {
        return admin.use(client ->
                        await(
                                client.listOffsets(Map.of(changelog, spec))
                                        .partitionResult(changelog)))
                .offset();
    }

    private static <T> T await(KafkaFuture<T> response) throws IOException {
        try {
            return response.get(2 * TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // The message omits the cause's, whose timestamps would count as startup progress.
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw new IOException(
                    "cannot look up its changelog: " + cause.getClass().getSimpleName(), e);
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    private static InterruptedIOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException();
    }
}
