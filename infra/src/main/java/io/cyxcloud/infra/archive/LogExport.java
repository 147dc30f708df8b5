package io.cyxcloud.infra.archive;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.ContainerFile;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LoggedHeader;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.infra.OperatorException;
import io.cyxcloud.infra.archive.CutChain.Link;
import io.cyxcloud.infra.archive.core.Cut;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Copies what the log has for ever into an {@link Archive}, step by step, from where the last step
 * there ended. What a crash cuts off is no step, and is done again. It only reads the log.
 * Blocking, for one thread.
 */
public final class LogExport implements AutoCloseable {
    /** Of records in a step, before they are compressed; and as much again as is on its way. */
    private static final int STEP_BYTES_MAX = 24 << 20;

    private static final int FETCH_BYTES_MAX = 4 << 20;
    private static final Duration POLL_MAX = Duration.ofMillis(500);

    /** A partition that gives nothing for so long, though it should, has lost its log. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(60);

    /** Where time enters the log, and where it is passed on. */
    private static final Set<String> MOVED_BY_TIME =
            Set.of(Topics.OBJECT_COMMANDS.name(), Topics.STREAM_EVENTS.name());

    private static final AvroCodec<LoggedRecord> CODEC = AvroCodec.ofEvents(LoggedRecord.class);

    private final Admin admin;
    private final ClosedEnds log;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final Archive archive;
    private final int stepBytesMax;
    private final CutChain chain;
    private final Consumer<Cut> reports;
    private final LogIdentity identity;
    private final String cluster;
    private final Map<TopicPartition, Long> next = new HashMap<>();
    private @Nullable Link last;

    /**
     * Looks how far the archive is.
     *
     * @param reports told of each step when it counts
     * @throws OperatorException when the archive is of another log
     */
    public LogExport(KafkaAccess kafka, Archive archive, Consumer<Cut> reports)
            throws IOException, InterruptedException {
        this(kafka, archive, STEP_BYTES_MAX, reports);
    }

    /**
     * The same where memory is scarce.
     *
     * @param stepBytesMax of records in a step, before they are compressed
     */
    LogExport(KafkaAccess kafka, Archive archive, int stepBytesMax, Consumer<Cut> reports)
            throws IOException, InterruptedException {
        this.archive = archive;
        this.stepBytesMax = stepBytesMax;
        this.chain = new CutChain(archive);
        this.reports = reports;
        this.admin = Admin.create(kafka.with(Map.of("client.id", "cyxcloud-export")));
        this.log = new ClosedEnds(admin);
        this.consumer = consumer(kafka);
        try {
            this.identity = new LogIdentity(kafka, admin);
            this.cluster = identity.current();
            this.last = chain.last().orElse(null);
            if (last != null) {
                resume(last.cut());
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private void requireSameLog(String exported, String current) {
        if (!exported.equals(current)) {
            throw new OperatorException(
                    ("%s has the log of the Kafka cluster %s, and this is %s: an imported or"
                                    + " reconciled log is exported to a new place")
                            .formatted(archive, exported, current));
        }
    }

    private void resume(Cut done) {
        requireSameLog(done.cluster(), cluster);
        done.ends()
                .forEach((topic, ends) -> {
                    for (int p = 0; p < ends.size(); p++) {
                        next.put(new TopicPartition(topic, p), ends.get(p));
                    }
                });
    }

    /**
     * Exports up to where the log ends now.
     *
     * @return the last step; nothing when there was nothing new
     */
    public Optional<Cut> run() throws IOException, InterruptedException {
        return run(System.currentTimeMillis(), log.take());
    }

    /**
     * The same, unless only time has passed: a cluster that nobody uses needs no files. A small
     * object of the last moments may have to wait for the next run.
     */
    public Optional<Cut> runOnNews() throws IOException, InterruptedException {
        long nowMs = System.currentTimeMillis();
        Map<TopicPartition, Long> ends = log.take();
        boolean news =
                ends.entrySet().stream()
                        .filter(end -> !MOVED_BY_TIME.contains(end.getKey().topic()))
                        .anyMatch(end -> end.getValue() > next.getOrDefault(end.getKey(), 0L));
        return news ? run(nowMs, ends) : Optional.empty();
    }

    private Optional<Cut> run(long nowMs, Map<TopicPartition, Long> ends)
            throws IOException, InterruptedException {
        requireSameLog(cluster, identity.current());
        requireWhole(ends);
        consumer.assign(ends.keySet());
        consumer.resume(ends.keySet());
        ends.keySet()
                .forEach(partition -> consumer.seek(partition, next.getOrDefault(partition, 0L)));
        Optional<Cut> made = step(ends, nowMs);
        while (made.isPresent() && !made.get().whole()) {
            made = step(ends, nowMs);
        }
        return made;
    }

    /** An export that misses records, or goes on behind another log, would be worth nothing. */
    private void requireWhole(Map<TopicPartition, Long> ends) throws InterruptedException {
        Map<TopicPartition, Long> begins = log.begins(ends.keySet());
        for (Map.Entry<TopicPartition, Long> end : ends.entrySet()) {
            TopicPartition partition = end.getKey();
            long from = next.computeIfAbsent(partition, _ -> 0L);
            if (begins.getOrDefault(partition, 0L) > from) {
                throw new OperatorException(
                        "%s begins at %d: what was before is deleted, and is not exported"
                                .formatted(partition, begins.get(partition)));
            }
            if (end.getValue() < from) {
                throw new OperatorException(
                        "%s ends at %d, but %d offsets of it are exported: %s has another log"
                                .formatted(partition, end.getValue(), from, archive));
            }
        }
    }

    private Optional<Cut> step(Map<TopicPartition, Long> ends, long nowMs) throws IOException {
        int count = 0;
        byte[] file;
        try (ContainerFile<LoggedRecord> records = new ContainerFile<>(CODEC)) {
            long bytes = 0;
            long heardNs = System.nanoTime();
            while (pauseAtEnd(ends) && bytes < stepBytesMax) {
                int before = count;
                ConsumerRecords<byte[], byte[]> polled = consumer.poll(POLL_MAX);
                for (ConsumerRecord<byte[], byte[]> record : polled) {
                    if (record.offset() < endOf(ends, record)) {
                        LoggedRecord logged = logged(record);
                        records.add(logged);
                        bytes += logged.size();
                        count++;
                    }
                }
                heardNs = count > before ? System.nanoTime() : heardNs;
                requireProgress(heardNs);
            }
            file = records.finish();
        }
        boolean whole = !pauseAtEnd(ends);
        ends.forEach((partition, end) ->
                next.put(partition, Math.min(end, consumer.position(partition))));
        if (count == 0 && (last == null || last.cut().whole())) {
            return Optional.empty();
        }
        return Optional.of(add(file, count, whole, nowMs));
    }

    private Cut add(byte[] file, int recordCount, boolean whole, long nowMs) throws IOException {
        Link before = last;
        long number = before == null ? 1 : before.cut().number() + 1;
        String digest = CutChain.digest(file);
        Cut cut =
                new Cut(
                        Cut.FORMAT,
                        number,
                        before == null ? "" : before.digest(),
                        nowMs,
                        cluster,
                        whole,
                        Cut.records(number, digest),
                        digest,
                        recordCount,
                        before == null ? 0 : before.cut().recordsSoFar(),
                        byTopic());
        var _ = archive.create(cut.file(), file); // named by its content: what is there is the same
        last = chain.add(cut);
        reports.accept(cut);
        return cut;
    }

    private static long endOf(
            Map<TopicPartition, Long> ends, ConsumerRecord<byte[], byte[]> record) {
        return ends.getOrDefault(new TopicPartition(record.topic(), record.partition()), 0L);
    }

    /** Whether anything is left to read. */
    private boolean pauseAtEnd(Map<TopicPartition, Long> ends) {
        List<TopicPartition> done =
                ends.entrySet().stream()
                        .filter(end -> consumer.position(end.getKey()) >= end.getValue())
                        .map(Map.Entry::getKey)
                        .toList();
        consumer.pause(done);
        return done.size() < ends.size();
    }

    private static void requireProgress(long heardNs) {
        if (System.nanoTime() - heardNs > SILENCE_MAX.toNanos()) {
            throw new OperatorException(
                    "the log gives nothing more, although it does not end here: are all its"
                            + " partitions served?");
        }
    }

    private Map<String, List<Long>> byTopic() {
        Map<String, List<Long>> ends = new TreeMap<>();
        next.keySet().stream()
                .sorted((a, b) -> Integer.compare(a.partition(), b.partition()))
                .forEach(partition ->
                        ends.computeIfAbsent(partition.topic(), _ -> new ArrayList<>())
                                .add(next.getOrDefault(partition, 0L)));
        return ends;
    }

    private static LoggedRecord logged(ConsumerRecord<byte[], byte[]> record) {
        return new LoggedRecord(
                record.topic(),
                record.partition(),
                record.offset(),
                record.timestamp(),
                bytes(record.key()),
                bytes(record.value()),
                Arrays.stream(record.headers().toArray())
                        .map(header -> new LoggedHeader(header.key(), bytes(header.value())))
                        .toList());
    }

    private static @Nullable Bytes bytes(byte @Nullable [] content) {
        return content == null ? null : Bytes.copyOf(content);
    }

    @Override
    public void close() {
        KafkaAccess.letGo(consumer);
        admin.close(Duration.ofSeconds(1));
    }

    private static KafkaConsumer<byte[], byte[]> consumer(KafkaAccess kafka) {
        return kafka.reader(
                Map.of(
                        "auto.offset.reset",
                        "none",
                        "max.poll.records",
                        10_000,
                        "fetch.max.bytes",
                        FETCH_BYTES_MAX,
                        "max.partition.fetch.bytes",
                        FETCH_BYTES_MAX / 4));
    }
}
