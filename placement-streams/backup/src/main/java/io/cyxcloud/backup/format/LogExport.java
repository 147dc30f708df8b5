package io.cyxcloud.backup.format;

import io.cyxcloud.backup.format.ManifestChain.Link;
import io.cyxcloud.backup.format.core.StepManifest;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.ContainerFile;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.log.LoggedHeader;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.format.DataFormat;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Incrementally copies the permanently retained topics to an {@link BackupStore}, resuming after
 * its last step. A step that a crash interrupts does not count and is repeated. Never writes to the
 * log. After a failure other than {@link GapException}, close it and open another. Blocking and not
 * thread-safe.
 */
public final class LogExport implements AutoCloseable {
    /** The log was truncated beyond the last step. */
    public static final class GapException extends OperatorException {
        private static final long serialVersionUID = 1L;

        GapException(String message) {
            super(message);
        }
    }

    /**
     * The uncompressed record bytes per step. A step can exceed this by the records already
     * fetched.
     */
    private static final int STEP_BYTES_MAX = 24 << 20;

    private static final int FETCH_BYTES_MAX = 4 << 20;

    /** A fetch that waits at the end of one range delays the first fetch of the next. */
    private static final int FETCH_WAIT_MS = 10;

    private static final AvroCodec<LoggedRecord> CODEC = AvroCodec.forEvents(LoggedRecord.class);

    private final Admin admin;
    private final CausalEndOffsets endOffsets;
    private final LogReader reader;
    private final BackupStore archive;
    private final ManifestChain chain;
    private final Consumer<StepManifest> onStep;
    private final LogIdentity identity;
    private final String cluster;
    private final Map<TopicPartition, Long> next = new HashMap<>();
    private @Nullable Link last;
    private long nextNumber = 1;
    private Map<TopicPartition, Long> unchangedUpTo = Map.of();

    /**
     * Opens the export.
     *
     * @param resume whether to continue after the archive's last step, or else to ignore existing
     *     steps
     * @param onStep called after each step is committed
     * @throws OperatorException if the archive belongs to another log
     */
    public LogExport(
            KafkaAccess kafka, BackupStore archive, boolean resume, Consumer<StepManifest> onStep)
            throws IOException, InterruptedException {
        this.archive = archive;
        this.chain = new ManifestChain(archive);
        this.onStep = onStep;
        this.admin = Admin.create(kafka.with(Map.of("client.id", "cyxcloud-export")));
        this.endOffsets = new CausalEndOffsets(admin);
        this.reader = reader(kafka);
        try {
            this.identity = new LogIdentity(kafka, admin);
            this.cluster = identity.current().toString();
            this.last = resume ? chain.last().orElse(null) : null;
            if (last != null) {
                resume(last.manifest());
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Returns the text of the id of the log that is exported. */
    public String logId() {
        return cluster;
    }

    /** Returns the last step that this export has found or written. */
    public Optional<StepManifest> last() {
        return Optional.ofNullable(last).map(Link::manifest);
    }

    /**
     * Starts a new chain. A checkpoint must supply the records before the offsets.
     *
     * @param number the number of the next step, higher than that of all existing steps
     */
    public void startAt(long number, Map<String, List<Long>> offsets) {
        if (number < nextNumber) {
            throw new IllegalArgumentException("step " + number + " is already taken");
        }
        last = null;
        nextNumber = number;
        unchangedUpTo = Map.of();
        next.clear();
        next.putAll(Offsets.byPartition(offsets));
    }

    /** Starts a new chain after all existing steps, at the first records that the log still has. */
    public void startAtBeginning() throws IOException, InterruptedException {
        List<Long> numbers = chain.numbers();
        startAt(
                numbers.isEmpty() ? nextNumber : Math.max(nextNumber, numbers.getLast() + 1),
                Offsets.byTopic(endOffsets.startOffsets(endOffsets.snapshot().keySet())));
    }

    private void requireSameLog(String exported, String current) {
        if (!exported.equals(current)) {
            throw new OperatorException(
                    "%s has the log %s, but the brokers now have %s"
                            .formatted(archive, exported, current));
        }
    }

    private void resume(StepManifest done) {
        requireSameLog(done.logId(), cluster);
        next.putAll(Offsets.byPartition(done.endOffsets()));
        nextNumber = done.number() + 1;
    }

    /**
     * Exports up to the log's current end offsets.
     *
     * @return the last step, or empty if there was nothing new
     */
    public Optional<StepManifest> run() throws IOException, InterruptedException {
        return run(System.currentTimeMillis(), endOffsets.snapshot(), false);
    }

    /** Like {@link #run()}, but writes a step even if there is nothing new. */
    public StepManifest runAlways() throws IOException, InterruptedException {
        return run(System.currentTimeMillis(), endOffsets.snapshot(), true).orElseThrow();
    }

    /**
     * Like {@link #run()}, but skips the export unless there are {@link LogChanges}, so that an
     * idle cluster produces no files.
     */
    public Optional<StepManifest> runIfChanged() throws IOException, InterruptedException {
        long nowMs = System.currentTimeMillis();
        Map<TopicPartition, Long> ends = endOffsets.snapshot();
        Map<TopicPartition, Long> from = new HashMap<>(next);
        unchangedUpTo.forEach((partition, offset) -> from.merge(partition, offset, Math::max));
        if ((last != null && !last.manifest().consistent())
                || new LogChanges(reader).between(from, ends)) {
            return run(nowMs, ends, false);
        }
        unchangedUpTo = ends;
        return Optional.empty();
    }

    private Optional<StepManifest> run(long nowMs, Map<TopicPartition, Long> ends, boolean always)
            throws IOException, InterruptedException {
        requireSameLog(cluster, identity.current().toString());
        requireContiguous(ends);
        Map<TopicPartition, Long> starts = new HashMap<>(next);
        starts.keySet().retainAll(ends.keySet());
        reader.seek(starts);
        Optional<StepManifest> manifest = step(ends, nowMs, always);
        while (manifest.isPresent() && !manifest.get().consistent()) {
            manifest = step(ends, nowMs, always);
        }
        return manifest;
    }

    /** Rejects an export that would have a gap or would continue a different log. */
    private void requireContiguous(Map<TopicPartition, Long> ends) throws InterruptedException {
        Map<TopicPartition, Long> startOffsets = endOffsets.startOffsets(ends.keySet());
        for (Map.Entry<TopicPartition, Long> end : ends.entrySet()) {
            TopicPartition partition = end.getKey();
            long from = next.computeIfAbsent(partition, _ -> 0L);
            if (startOffsets.getOrDefault(partition, 0L) > from) {
                throw new GapException(
                        "%s begins at %d: earlier records were deleted before they were exported"
                                .formatted(partition, startOffsets.get(partition)));
            }
            if (end.getValue() < from) {
                throw new OperatorException(
                        "%s ends at %d, but %d offsets were already exported: %s holds a different log"
                                .formatted(partition, end.getValue(), from, archive));
            }
        }
    }

    private Optional<StepManifest> step(Map<TopicPartition, Long> ends, long nowMs, boolean always)
            throws IOException, InterruptedException {
        Map<String, List<Long>> starts = Offsets.byTopic(next);
        LongSummaryStatistics sizes = new LongSummaryStatistics();
        boolean consistent;
        byte[] file;
        try (ContainerFile<LoggedRecord> records = new ContainerFile<>(CODEC)) {
            consistent =
                    reader.readTo(
                            ends,
                            _ -> sizes.getSum() < STEP_BYTES_MAX,
                            record -> {
                                LoggedRecord logged = logged(record);
                                records.add(logged);
                                sizes.accept(logged.size());
                            });
            file = records.finish();
        } catch (TimeoutException e) {
            throw new OperatorException(
                    "the export stalled before the end of the log; check that all partitions are"
                            + " online",
                    e);
        }
        int count = Math.toIntExact(sizes.getCount());
        if (count == 0 && !always && (last == null || last.manifest().consistent())) {
            return Optional.empty();
        }
        ends.forEach(
                (partition, end) -> next.put(partition, Math.min(end, reader.position(partition))));
        requireSameLog(cluster, identity.current().toString()); // The read may have taken long.
        return Optional.of(add(file, count, consistent, nowMs, starts));
    }

    private StepManifest add(
            byte[] file,
            int recordCount,
            boolean consistent,
            long nowMs,
            Map<String, List<Long>> starts)
            throws IOException {
        Link before = last;
        String digest = ManifestChain.digest(file);
        StepManifest manifest =
                new StepManifest(
                        DataFormat.LOG.version(),
                        nextNumber,
                        before == null ? "" : before.digest(),
                        nowMs,
                        cluster,
                        consistent,
                        StepManifest.recordsName(nextNumber, digest),
                        digest,
                        recordCount,
                        starts,
                        Offsets.byTopic(next));
        // the name is content-addressed, so an existing file is identical
        var _ = archive.create(manifest.file(), file);
        Link added = chain.add(manifest);
        // Steps are deleted oldest first, so a number that was used before has no predecessor.
        if (before != null && !chain.exists(before.manifest().number())) {
            throw new OperatorException(
                    archive
                            + ": the previous step is gone; it was deleted, or another writer has continued the chain");
        }
        last = added;
        nextNumber++;
        onStep.accept(manifest);
        return manifest;
    }

    /** Converts a record to its form in steps and checkpoints. */
    public static LoggedRecord logged(ConsumerRecord<byte[], byte[]> record) {
        return new LoggedRecord(
                TopicPrefix.strip(record.topic()),
                record.partition(),
                record.offset(),
                record.timestamp(),
                bytes(record.key()),
                bytes(record.value()),
                Arrays.stream(record.headers().toArray())
                        .map(header -> new LoggedHeader(header.key(), bytes(header.value())))
                        .toList());
    }

    /** Copies a key, a value or a header, each of which may be null. */
    public static @Nullable Bytes bytes(byte @Nullable [] content) {
        return content == null ? null : Bytes.copyOf(content);
    }

    @Override
    public void close() {
        reader.close();
        admin.close(Duration.ofSeconds(1));
    }

    /** Opens a reader for bulk copies, which fails instead of skipping truncated records. */
    public static LogReader reader(KafkaAccess kafka) {
        return new LogReader(
                kafka,
                Map.of(
                        "auto.offset.reset",
                        "none",
                        "fetch.max.wait.ms",
                        FETCH_WAIT_MS,
                        "max.poll.records",
                        10_000,
                        "fetch.max.bytes",
                        FETCH_BYTES_MAX,
                        "max.partition.fetch.bytes",
                        FETCH_BYTES_MAX / 4));
    }
}
