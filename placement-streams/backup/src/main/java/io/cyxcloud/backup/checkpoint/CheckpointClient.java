package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.events.checkpoint.CheckpointEvent;
import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointRequested;
import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointStatus;
import io.cyxcloud.events.codec.Decoded;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.events.thread.BlockingTask;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** Reads the checkpoint leader's status and sends it requests. Blocking and not thread-safe. */
public final class CheckpointClient implements AutoCloseable {
    private static final byte[] KEY = RecordKeys.ofText("checkpoints");

    /** Five seconds. */
    private static final int EMPTY_POLLS_PER_PROBE = 10;

    private final KafkaAccess kafka;
    private final TopicPartition partition = new TopicPartition(Topics.CHECKPOINTS.name(), 0);
    private final RecordDecoder<CheckpointEvent> decoder =
            RecordDecoder.lenient(Topics.CHECKPOINTS);
    private final RecordCursor cursor;

    public CheckpointClient(KafkaAccess kafka) {
        this.kafka = kafka;
        this.cursor = RecordCursor.committed(kafka, Duration.ofSeconds(15));
    }

    /** Returns the last status, or {@link CheckpointStatus#NONE} if no leader has reported one. */
    public CheckpointStatus status() {
        var last = cursor.last(cursor.open(partition), record -> status(record).isPresent());
        return last == null ? CheckpointStatus.NONE : status(last).orElseThrow();
    }

    /**
     * Requests a checkpoint and waits for it. The request stays in effect after a timeout.
     *
     * @param truncate whether to write two, and remove all records and backup files before them
     * @param progress receives each status until the request is complete
     * @param probe checks that the cluster responds, whenever no status has arrived for five
     *     seconds
     * @throws OperatorException after the timeout
     */
    public CheckpointStatus request(
            boolean truncate,
            Duration timeout,
            Consumer<CheckpointStatus> progress,
            BlockingTask probe)
            throws IOException, InterruptedException {
        long offset = submit(truncate);
        try (LogReader reader = new LogReader(kafka, Map.of())) {
            reader.seek(Map.of(partition, offset));
            return follow(
                    () ->
                            reader.nextBatch().records(partition).stream()
                                    .flatMap(record -> status(record).stream())
                                    .toList(),
                    offset,
                    timeout,
                    progress,
                    probe);
        }
    }

    /** Polls the statuses until one completes the request at an offset. */
    static CheckpointStatus follow(
            Supplier<List<CheckpointStatus>> poll,
            long offset,
            Duration timeout,
            Consumer<CheckpointStatus> progress,
            BlockingTask probe)
            throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        String reason =
                "no metadata instance has responded; check that one runs with log.checkpoints=true";
        int emptyCount = 0;
        while (System.nanoTime() - deadlineNs < 0) {
            emptyCount++;
            for (CheckpointStatus status : poll.get()) {
                if (status.requestsDoneBefore() > offset) {
                    return status;
                }
                emptyCount = 0;
                progress.accept(status);
                reason = status.failure().isEmpty() ? "it is still in progress" : status.failure();
            }
            if (emptyCount == EMPTY_POLLS_PER_PROBE) {
                emptyCount = 0;
                probe.run();
            }
        }
        throw new OperatorException(
                "the checkpoint did not finish within %d s: %s. The request stays in effect; see 'cyxcloud log'"
                        .formatted(timeout.toSeconds(), reason));
    }

    /** Requests a checkpoint. It is complete once {@code requestsDoneBefore} exceeds the result. */
    private long submit(boolean truncate) throws InterruptedException {
        try (EventLog log =
                new EventLog(kafka, "cyxcloud-checkpoint", EventLog.Limits.LOW_LATENCY)) {
            return append(log, new CheckpointRequested(truncate)).offset();
        }
    }

    @Override
    public void close() {
        cursor.close();
    }

    static LogPosition append(EventLog log, CheckpointEvent event) throws InterruptedException {
        return await(log.append(Topics.CHECKPOINTS, 0, KEY, event));
    }

    /** Waits for an append, which the producer's delivery timeout bounds. */
    static LogPosition await(CompletableFuture<LogPosition> append) throws InterruptedException {
        try {
            return append.get();
        } catch (ExecutionException e) {
            throw new LogUnavailableException(String.valueOf(e.getMessage()), e);
        }
    }

    private Optional<CheckpointStatus> status(ConsumerRecord<byte[], byte[]> record) {
        return decoder.classify(record) instanceof Decoded.Valid<CheckpointEvent> valid
                        && valid.value() instanceof CheckpointStatus status
                ? Optional.of(status)
                : Optional.empty();
    }
}
