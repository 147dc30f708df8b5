package io.cyxcloud.repair.agent;

import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.GroupConsumer;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.repair.RepairCommand;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.topic.Topics;

import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

/**
 * Consumes repair commands in a consumer group and executes them. An offset is committed only after
 * the command's outcomes are in the log, so another agent retries the command if this one dies. One
 * thread polls, and a bounded number of commands run concurrently on virtual threads.
 */
public final class RepairAgent implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RepairAgent.class);
    private static final String GROUP = "cyx-repair-agents";
    private static final Duration POLL_MAX = Duration.ofMillis(500);
    private static final Duration BACKOFF = Duration.ofSeconds(1);

    /**
     * A rebuild ends within a few request timeouts, and the poller waits for at most one between
     * polls.
     */
    private static final int POLL_INTERVAL_MS_MAX = 300_000;

    private static final Duration CLOSE_MAX = Duration.ofSeconds(10);

    private final RecordDecoder<RepairCommand> decoder =
            RecordDecoder.strict(Topics.REPAIR_COMMANDS);
    private final RepairExecutor work;
    private final Consumer<byte[], byte[]> consumer;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final UncommittedCommands pending = new UncommittedCommands();
    private final Semaphore permits;
    private final Thread poller;
    private volatile boolean closed;

    /**
     * Starts the agent.
     *
     * @param repairsInFlightMax commands executed concurrently
     */
    public RepairAgent(KafkaAccess kafka, RepairExecutor work, int repairsInFlightMax) {
        this(consumer(kafka, repairsInFlightMax), work, repairsInFlightMax);
    }

    /** Starts the agent, which takes ownership of the consumer. */
    RepairAgent(Consumer<byte[], byte[]> consumer, RepairExecutor work, int repairsInFlightMax) {
        this.work = work;
        this.permits = new Semaphore(repairsInFlightMax);
        this.consumer = consumer;
        this.poller = Thread.ofPlatform().name("repair-agent").start(this::run);
    }

    private static Consumer<byte[], byte[]> consumer(KafkaAccess kafka, int repairsInFlightMax) {
        return kafka.withShortTimeout()
                .reader(
                        Map.of(
                                "group.id",
                                GROUP,
                                "auto.offset.reset",
                                "earliest",
                                "session.timeout.ms",
                                GroupConsumer.SESSION_MS,
                                "max.poll.records",
                                repairsInFlightMax,
                                "max.poll.interval.ms",
                                POLL_INTERVAL_MS_MAX));
    }

    private void run() {
        try {
            consumer.subscribe(List.of(Topics.REPAIR_COMMANDS.name()), new CommitOnRevoke());
            while (!closed) {
                pollOnce();
            }
            drainAndCommit();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            GroupConsumer.leave(consumer);
        }
    }

    /** Polls once. Survives any failure, because this is the only poller in the process. */
    private void pollOnce() throws InterruptedException {
        try {
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL_MAX)) {
                permits.acquire();
                pending.add(
                        new TopicPartition(record.topic(), record.partition()),
                        record.offset(),
                        CompletableFuture.runAsync(() -> process(record), threads)
                                .whenComplete((_, _) -> permits.release()));
            }
            commitCompleted();
            Optional<Throwable> failure = pending.failure();
            if (failure.isPresent()) {
                LOG.warn(
                        "cannot append a repair outcome to the log; retrying uncommitted repairs",
                        failure.get());
                rewindToUncommitted();
                Thread.sleep(BACKOFF);
            }
        } catch (RuntimeException e) {
            LOG.warn("cannot consume repair commands; retrying after a backoff", e);
            Thread.sleep(BACKOFF);
        }
    }

    /** Commits asynchronously. If the commit fails, the next one covers its offsets. */
    private void commitCompleted() {
        Map<TopicPartition, OffsetAndMetadata> completed = pending.removeCompleted();
        if (!completed.isEmpty()) {
            consumer.commitAsync(
                    completed,
                    (_, e) -> {
                        if (e != null) {
                            LOG.warn("cannot commit offsets {} yet", completed, e);
                        }
                    });
        }
    }

    private void rewindToUncommitted() {
        pending.await();
        commitCompleted();
        pending.removeRemaining().forEach(consumer::seek);
    }

    /**
     * Waits for in-flight commands and commits them, so that the next owner does not repeat them.
     */
    private void drainAndCommit() {
        pending.await();
        Map<TopicPartition, OffsetAndMetadata> completed = pending.removeCompleted();
        pending.removeRemaining();
        try {
            consumer.commitSync(completed);
        } catch (RuntimeException e) {
            LOG.warn("cannot commit completed repairs; other agents will repeat them", e);
        }
    }

    private final class CommitOnRevoke implements ConsumerRebalanceListener {
        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            drainAndCommit();
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}
    }

    private void process(ConsumerRecord<byte[], byte[]> record) {
        // A record from a newer version throws and is not committed, so an upgraded agent gets it.
        decoder.read(record).ifPresent(this::execute);
    }

    private void execute(RepairCommand command) {
        switch (command) {
            case RepairScheduled scheduled -> work.execute(scheduled);
        }
    }

    /** Waits a few seconds for in-flight commands. Unfinished commands are not committed. */
    @Override
    public void close() {
        closed = true;
        try {
            if (!poller.join(CLOSE_MAX)) {
                poller.interrupt();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        threads.shutdownNow();
    }
}
