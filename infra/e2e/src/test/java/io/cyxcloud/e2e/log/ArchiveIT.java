package io.cyxcloud.e2e.log;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.backup.archive.ArchiveExpiry;
import io.cyxcloud.backup.archive.ArchiveReaders;
import io.cyxcloud.backup.archive.ArchiveWriter;
import io.cyxcloud.backup.archive.FileArchive;
import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.DirectoryBackupStore;
import io.cyxcloud.billing.usage.UsageLog;
import io.cyxcloud.billing.usage.UsageStatements;
import io.cyxcloud.billing.usage.core.ClosedDays;
import io.cyxcloud.billing.usage.core.DayRange;
import io.cyxcloud.billing.usage.core.UsageStatement;
import io.cyxcloud.events.bucket.BucketEvent.BucketCreated;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkReleased;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.integrity.IntegrityEvent.ReconcileFinished;
import io.cyxcloud.events.integrity.IntegrityEvent.ReconcileStarted;
import io.cyxcloud.events.log.Baselines;
import io.cyxcloud.events.log.ConsumerLoop;
import io.cyxcloud.events.log.EventFeed;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogArchive.Query;
import io.cyxcloud.events.log.LogGapException;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.log.SkippedOffsets;
import io.cyxcloud.events.notification.EventType;
import io.cyxcloud.events.notification.ObjectNotification;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.ObjectCommitted;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.usage.AccountKind;
import io.cyxcloud.events.usage.AccountUsage;
import io.cyxcloud.events.usage.Day;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.placement.api.MetadataRoute;
import io.cyxcloud.placement.api.QueryEndpoint;
import io.cyxcloud.placement.api.query.MetadataQuery;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.client.routing.RemoteArchive;
import io.cyxcloud.placement.query.ArchiveEndpoint;
import io.cyxcloud.placement.query.QueryServer;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.testkit.TestAuthority;
import io.cyxcloud.testkit.cluster.TestBroker;
import io.cyxcloud.testkit.cluster.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Archives and truncates the topics of a real broker, and reads them again as one sequence. Each
 * test has its own archive and its own topic.
 */
class ArchiveIT {
    private static final String SECRET = "confidential";
    private static final byte[] KEY = {1};
    private static final BucketId BUCKET = new BucketId(new UUID(2, 2));
    private static final Duration WAIT = Duration.ofDays(1);
    private static final Duration RETENTION = Duration.ofMillis(1);

    /** More than one file holds. */
    private static final int COMMIT_COUNT = 10_500;

    private static TestBroker broker;
    private static KafkaAccess kafka;
    private static EventLog log;
    private static Admin admin;

    @TempDir private Path directory;

    @BeforeAll
    static void start(@TempDir Path brokerDirectory) throws Exception {
        broker = TestBroker.start(brokerDirectory);
        kafka = broker.access();
        log = new EventLog(kafka, "archive-test", EventLog.Limits.BACKGROUND);
        admin = Admin.create(kafka.with(Map.of()));
    }

    @AfterAll
    static void stop() {
        admin.close();
        log.close();
        broker.close();
    }

    @Test
    void objectEventsSurviveCrashesAndTruncationUntilTheyExpire() throws Exception {
        TopicPartition events = first(Topics.OBJECT_EVENTS);
        append(Topics.OBJECT_EVENTS, COMMIT_COUNT, ArchiveIT::commit);
        appendForeign(events);
        long end = COMMIT_COUNT + 1;

        // The writer dies after its first file, and its successor continues from there.
        var dying =
                new ArchiveWriter(
                        kafka, new FailingAfterCreate(store(), new AtomicInteger()), WAIT);
        assertThatThrownBy(() -> dying.archive(Map.of(events, end))).hasMessage("killed");
        assertThat(store().list("")).hasSize(1);
        assertThat(writer().archive(Map.of(events, end)))
                .containsEntry(events, end)
                .containsEntry(first(Topics.IDENTITY_EVENTS), 0L);
        var unchanged = new FailingAfterCreate(store(), new AtomicInteger());
        var next = new ArchiveWriter(kafka, unchanged, WAIT);
        assertThat(next.archive(Map.of(events, end))).containsEntry(events, end);
        assertThat(unchanged.listings().getAndSet(0)).isPositive();
        assertThat(next.archive(Map.of(events, end))).containsEntry(events, end);
        assertThat(unchanged.listings()).hasValue(0);
        assertThat(store().list("")).hasSize(2);
        truncate(events, end);
        append(Topics.OBJECT_EVENTS, 1, ArchiveIT::commit);

        assertReadsAcross(end);
        try (LogReader reader = LogReader.history(history(), "test", Map.of())) {
            reader.seek(Map.of(events, 0L));
            reader.readTo(
                    Map.of(events, end),
                    record -> {
                        if (record.value() != null) {
                            assertThat(new String(record.value(), ISO_8859_1))
                                    .doesNotContain(SECRET);
                        }
                    });
        }
        assertServedByRole(0);
        append(
                Topics.BUCKET_EVENTS,
                1,
                _ ->
                        new BucketCreated(
                                new CommandId(new UUID(3, 3)),
                                "b",
                                BUCKET,
                                "owner",
                                "",
                                1,
                                false,
                                RequestOrigin.UNKNOWN));
        Day today = Day.of(System.currentTimeMillis());
        assertUsage(today.plus(1));
        assertThat(usage(today.plus(-2)).lines()).isEmpty();

        assertExpires(end);
        assertServedByRole(end);
        assertUsage(today.plus(1));
        assertThatThrownBy(() -> usage(today.plus(-2)))
                .isInstanceOf(OperatorException.class)
                .hasMessageContainingAll(
                        "log.archiveRetention",
                        "events before "
                                + Instant.ofEpochMilli(baselines(history()).completeSinceMs()));
        assertClosingSkipsExpiredDays();
    }

    private void assertReadsAcross(long end) {
        List<String> seen = new ArrayList<>();
        var tail = new EventTail<>(history(), Topics.OBJECT_EVENTS, EventTail.From.BEGINNING);
        tail.withApicurio()
                .drain(
                        new EventTail.Sink<>() {
                            @Override
                            public void accept(
                                    LogPosition at, long timestampMs, ObjectEvent event) {
                                assertThat(event).isEqualTo(commit(0));
                                seen.add(at.offset() + " live");
                            }

                            @Override
                            public void redacted(
                                    LogPosition at, long timestampMs, ObjectEvent event) {
                                seen.add(at.offset() + " " + ((ObjectCommitted) event).key());
                            }

                            @Override
                            public void quarantined(
                                    LogPosition at, long timestampMs, String reason) {
                                seen.add(at.offset() + " foreign");
                            }
                        });
        tail.closeIdle();
        List<String> expected = new ArrayList<>();
        IntStream.range(0, COMMIT_COUNT).forEach(i -> expected.add(i + " key-" + i));
        expected.addAll(List.of(COMMIT_COUNT + " foreign", end + " live"));
        assertThat(seen).isEqualTo(expected);

        List<EventFeed.Entry> all = feed(0);
        long sinceMs = all.get(COMMIT_COUNT - 100).timestampMs();
        assertThat(feed(sinceMs).getFirst().position())
                .isEqualTo(
                        all.stream()
                                .filter(entry -> entry.timestampMs() >= sinceMs)
                                .findFirst()
                                .orElseThrow()
                                .position());
    }

    private List<EventFeed.Entry> feed(long sinceMs) {
        List<EventFeed.Entry> entries = new ArrayList<>();
        EventFeed feed = new EventFeed(history(), Map.of(Topics.OBJECT_EVENTS, sinceMs));
        assertThat(feed.incompleteTopics()).isEmpty();
        feed.drain(entries::add);
        feed.closeIdle();
        return entries;
    }

    /** Each key has one version of one byte. The first key was overwritten in Kafka. */
    private void assertUsage(Day day) throws IOException {
        assertThat(usage(day).lines())
                .containsExactly(
                        new AccountUsage(AccountKind.TENANT, "owner", 24L * COMMIT_COUNT, 0, 0));
    }

    private void assertClosingSkipsExpiredDays() throws IOException {
        UsageStatements statements = new UsageStatements(history());
        Day kept = new UsageLog(history()).firstKeptDay();
        long laterMs = kept.plus(3).beginMs();
        assertThat(statements.due(laterMs)).contains(DayRange.of(kept, kept.plus(1)));
        // The bucket can have been created just after the midnight that ends the expired day.
        assertThat(statements.expired().map(DayRange::endMs).orElse(kept.beginMs()))
                .isEqualTo(kept.beginMs());

        statements.closeDue(laterMs, _ -> {});

        assertThat(statements.expired()).isEmpty();
        ClosedDays closed = statements.read(kept.plus(1)::equals);
        assertThat(closed.statements())
                .containsExactly(statements.recompute(closed.end(kept.plus(1)).orElseThrow()));
    }

    private static Baselines baselines(KafkaAccess access) {
        return Baselines.find(access, List.of(Topics.OBJECT_EVENTS));
    }

    /** Reads a segment of the archive, or of the baseline with this end if that is not 0. */
    private void assertServedByRole(long end) throws Exception {
        TestAuthority authority =
                new TestAuthority(Files.createDirectory(directory.resolve("pki" + end)));
        var endpoint = new QueryEndpoint("127.0.0.1", TestPorts.next());
        var down = new QueryEndpoint("127.0.0.1", 1);
        TlsFiles projection = authority.issue("projection", "p");
        TlsFiles disk = authority.issue("disk", "n");
        long timeMs = end == 0 ? 0 : baselines(history()).completeSinceMs() - 1;
        Query query = new Query(Topics.OBJECT_EVENTS, 0, 10_001, Long.MAX_VALUE, timeMs, end);
        try (var server =
                        new QueryServer(
                                endpoint, authority.issue("metadata", "m"), new NoMetadata(), 2);
                var allowed = new RemoteArchive(List.of(down, endpoint), () -> projection);
                var denied = new RemoteArchive(List.of(endpoint), () -> disk)) {
            server.serve(new ArchiveEndpoint(new FileArchive(store()), ArchiveReaders::mayRead));

            // More reads than the server has permits.
            for (int i = 0; i < 6; i++) {
                assertThat(allowed.find(query))
                        .isPresent()
                        .isEqualTo(new FileArchive(store()).find(query));
            }
            assertThat(allowed.find(new Query(Topics.OBJECT_EVENTS, 1, 0, 9, 0))).isEmpty();
            assertThatThrownBy(() -> allowed.find(new Query(Topics.OBJECT_COMMANDS, 0, 0, 9, 0)))
                    .hasMessageContaining("the role projection may not read");
            assertThat(allowed.baseline(Topics.OBJECT_EVENTS, 1)).isEmpty();
            if (end > 0) {
                Baselines remote = baselines(kafka.withArchive(allowed));
                assertThat(remote.byPartition()).isEqualTo(baselines(history()).byPartition());
                List<String> values = new ArrayList<>();
                remote.read(
                        first(Topics.OBJECT_EVENTS),
                        records ->
                                records.forEach(record ->
                                        values.add(new String(record.value(), ISO_8859_1))));
                assertThat(values).hasSize(COMMIT_COUNT).noneMatch(value -> value.contains(SECRET));
            }
            assertThatThrownBy(() -> denied.baseline(Topics.OBJECT_EVENTS, 0))
                    .hasMessageContaining("the role disk may not read");
            assertThatThrownBy(() -> denied.find(query))
                    .hasMessageContaining("the role disk may not read");
        }
    }

    private void assertExpires(long end) throws Exception {
        TopicPartition events = first(Topics.OBJECT_EVENTS);
        // A leader's clock alone deletes nothing.
        assertThat(expire()).isZero();
        await().atMost(Duration.ofMinutes(1))
                .pollInSameThread()
                .until(() -> {
                    append(Topics.HEARTBEATS, 1, _ -> heartbeat());
                    var _ = expire();
                    return new FileArchive(store())
                            .find(new Query(Topics.OBJECT_EVENTS, 0, 0, end, 0))
                            .isEmpty();
                });
        assertThat(expire()).isZero();
        assertThat(new FileArchive(store()).end(Topics.OBJECT_EVENTS.baseName(), 0)).isEqualTo(end);

        EventFeed feed = new EventFeed(history(), Map.of(Topics.OBJECT_EVENTS, 0L));
        assertThat(feed.incompleteTopics()).containsExactly(Topics.OBJECT_EVENTS);
        assertThatThrownBy(() -> feed.requireComplete().drain(_ -> {}))
                .isInstanceOf(LogGapException.class);
        feed.closeIdle();
        long skipped = SkippedOffsets.count();
        try (LogReader reader = LogReader.history(history(), "test", Map.of())) {
            reader.seek(Map.of(events, 500L));
            reader.catchUp(record -> assertThat(record.offset()).isEqualTo(end));
        }
        assertThat(SkippedOffsets.count() - skipped).isGreaterThanOrEqualTo(end - 500);
    }

    @Test
    void aLaggingGroupResumesInTheArchive() throws Exception {
        TopicPartition notifications = first(Topics.NOTIFICATIONS);
        append(Topics.NOTIFICATIONS, 20, ArchiveIT::notification);
        TopicPartition chunks = first(Topics.CHUNK_EVENTS);
        append(
                Topics.CHUNK_EVENTS,
                20,
                i -> new ChunkReleased(new ChunkId(new StreamId(new UUID(4, 4)), i)));
        // So few records wait, because they hold nothing that a purge must remove.
        assertThat(writer().archive(Map.of(chunks, 20L))).containsEntry(chunks, 0L);
        // Notifications can hold the names of annotations.
        assertThat(writer().archive(Map.of(notifications, 15L))).containsEntry(notifications, 15L);
        truncate(notifications, 12);
        admin.alterConsumerGroupOffsets(
                        "cyx-lagging", Map.of(notifications, new OffsetAndMetadata(5)))
                .all()
                .get();

        assertThat(consume("cyx-lagging", ConsumerLoop.Start.ARCHIVE)).isEqualTo(range(5, 20));
        assertThat(consume("cyx-new", ConsumerLoop.Start.ARCHIVE)).isEqualTo(range(0, 20));
        assertThat(consume("cyx-recent", ConsumerLoop.Start.KAFKA)).isEqualTo(range(12, 20));

        Path file = directory.resolve("files").resolve(store().list("").getFirst());
        byte[] content = Files.readAllBytes(file);
        content[content.length / 2] ^= 1;
        Files.write(file, content);
        assertThatThrownBy(() ->
                        new EventTail<>(history(), Topics.NOTIFICATIONS, EventTail.From.BEGINNING))
                .hasMessageContaining("is damaged");
    }

    @Test
    void aFewRecordsWaitOnlyForALimitedTime() throws Exception {
        TopicPartition quiet = first(Topics.REPAIR_COMMANDS);
        appendForeign(quiet);
        Map<TopicPartition, Long> ends = Map.of(quiet, 1L);
        assertThat(writer().archive(ends)).containsEntry(quiet, 0L);
        var impatient = new ArchiveWriter(kafka, store(), Duration.ofMillis(1));
        assertThat(impatient.archive(ends)).containsEntry(quiet, 1L);
    }

    @Test
    void aNewGenerationIsArchivedAgainFromTheBeginningOfItsLog() throws Exception {
        TopicPartition second = new TopicPartition(Topics.NOTIFICATIONS.name(), 1);
        for (int i = 0; i < 10; i++) {
            log.append(Topics.NOTIFICATIONS, 1, KEY, notification(i)).join();
        }
        var eager = new ArchiveWriter(kafka, store(), Duration.ZERO);
        assertThat(eager.archive(Map.of(second, 10L))).containsEntry(second, 10L);
        truncate(second, 4);

        append(Topics.LOG_INTEGRITY, 1, _ -> new ReconcileStarted(1, 0));
        assertThatThrownBy(() -> eager.archive(Map.of(second, 10L)))
                .hasMessageContaining("cyxcloud recover");
        append(Topics.LOG_INTEGRITY, 1, _ -> new ReconcileFinished(1, 0, List.of()));

        assertThat(eager.archive(Map.of(second, 7L))).containsEntry(second, 7L);
        FileArchive archive = new FileArchive(store());
        assertThat(
                        archive.find(new Query(Topics.NOTIFICATIONS, 1, 0, 99, 0))
                                .orElseThrow()
                                .records())
                .hasSize(4);
        assertThat(
                        archive.find(new Query(Topics.NOTIFICATIONS, 1, 4, 99, 0))
                                .orElseThrow()
                                .records())
                .hasSize(3);
        assertThat(archive.find(new Query(Topics.NOTIFICATIONS, 1, 7, 99, 0))).isEmpty();
        truncate(second, 10);
    }

    /** Returns the offsets of the first partition that a group receives. */
    private List<Long> consume(String group, ConsumerLoop.Start start) {
        Set<Long> offsets = new ConcurrentSkipListSet<>();
        TopicPartition partition = first(Topics.NOTIFICATIONS);
        try (var _ =
                ConsumerLoop.history(
                        group,
                        Topics.NOTIFICATIONS,
                        history(),
                        group,
                        start,
                        _ ->
                                records ->
                                        records.records(partition)
                                                .forEach(record -> offsets.add(record.offset())))) {
            await().atMost(Duration.ofMinutes(2)).until(() -> offsets.contains(19L));
        }
        return List.copyOf(offsets);
    }

    private UsageStatement usage(Day day) throws IOException {
        return new UsageLog(history()).derive(DayRange.of(day, day), null).statements().getFirst();
    }

    private int expire() throws IOException, InterruptedException {
        return new ArchiveExpiry(
                        store(), RETENTION, 0, () -> LoggedState.of(history(), store()), () -> {})
                .expire(kafka, Long.MAX_VALUE, Set.of());
    }

    private BackupStore store() {
        return new DirectoryBackupStore(directory.resolve("files"));
    }

    private ArchiveWriter writer() {
        return new ArchiveWriter(kafka, store(), WAIT);
    }

    private KafkaAccess history() {
        return kafka.withArchive(new FileArchive(store()));
    }

    private static TopicPartition first(Topic<?> topic) {
        return new TopicPartition(topic.name(), 0);
    }

    private static List<Long> range(long from, long to) {
        return LongStream.range(from, to).boxed().toList();
    }

    private static <T> void append(Topic<T> topic, int count, IntFunction<T> values) {
        CompletableFuture.allOf(
                        IntStream.range(0, count)
                                .mapToObj(i -> log.append(topic, 0, KEY, values.apply(i)))
                                .toArray(CompletableFuture[]::new))
                .join();
    }

    private static void appendForeign(TopicPartition to) throws Exception {
        try (var producer =
                new KafkaProducer<>(
                        kafka.with(Map.of()),
                        new ByteArraySerializer(),
                        new ByteArraySerializer())) {
            producer.send(
                            new ProducerRecord<>(
                                    to.topic(), to.partition(), KEY, SECRET.getBytes(ISO_8859_1)))
                    .get();
        }
    }

    private static void truncate(TopicPartition partition, long before) throws Exception {
        admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(before))).all().get();
    }

    private static ObjectEvent commit(int number) {
        UUID id = new UUID(1, number);
        Bytes secret = Bytes.copyOf(SECRET.getBytes(ISO_8859_1));
        var key = new WrappedKey("k1", secret, Bytes.copyOf(new byte[8]));
        Map<String, String> pairs = Map.of("name", SECRET);
        var version =
                new ObjectVersion(
                        new ObjectIdentity(new VersionId(id), 1),
                        ObjectContent.withoutParts("etag", pairs, new Inline(key, secret, 1)),
                        ObjectAttributes.DEFAULT.withMetadata(pairs, pairs));
        return new ObjectCommitted(
                new CommandId(id),
                BUCKET,
                "key-" + number,
                version.withAttributes(old -> old.withTags(pairs)),
                null,
                0,
                true,
                RequestOrigin.UNKNOWN);
    }

    private static ObjectNotification notification(int number) {
        EventType type = List.of(EventType.values()).getLast();
        return new ObjectNotification(
                "target",
                "rule",
                type,
                "b",
                "owner",
                "key",
                null,
                null,
                null,
                number,
                1,
                null,
                null,
                null,
                null,
                RequestOrigin.UNKNOWN,
                null);
    }

    static Heartbeat heartbeat() {
        return new Heartbeat(
                new DiskId("n"),
                new DiskLocation("dc1", "r1"),
                DiskEndpoint.parse("127.0.0.1:1"),
                1,
                0,
                0,
                1,
                1,
                "",
                "test",
                1,
                "",
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                -1,
                0,
                0);
    }

    private record FailingAfterCreate(BackupStore store, AtomicInteger listings)
            implements BackupStore {
        @Override
        public Optional<byte[]> find(String name) throws IOException {
            return store.find(name);
        }

        @Override
        public boolean create(String name, byte[] content) throws IOException {
            var _ = store.create(name, content);
            throw new IOException("killed");
        }

        @Override
        public List<String> list(String prefix) throws IOException {
            listings.incrementAndGet();
            return store.list(prefix);
        }

        @Override
        public void delete(String name) throws IOException {
            store.delete(name);
        }
    }

    private static final class NoMetadata implements MetadataRoute {
        @Override
        public MetadataResponse query(MetadataQuery query, Duration within) {
            return new MetadataResponse.UnavailableResponse("no metadata in this test");
        }

        @Override
        public void close() {}
    }
}
