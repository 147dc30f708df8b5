package io.cyxcloud.repair.agent;

import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.ConsumerLoop;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.repair.RepairCommand;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.topic.Topics;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Consumes repair commands in a consumer group and executes them. An offset is committed only after
 * the command's outcomes are in the log, so another agent retries the command if this one dies. One
 * thread polls, and a bounded number of commands run concurrently on virtual threads.
 */
public final class RepairAgent implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RepairAgent.class);
    private static final String GROUP = "cyx-repair-agents";

    private static final Duration BACKOFF = Duration.ofSeconds(1);

    private final RecordDecoder<RepairCommand> decoder =
            RecordDecoder.strict(Topics.REPAIR_COMMANDS);
    private final RepairExecutor work;

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    private final Semaphore permits;
    private final ConsumerLoop loop;

    /**
     * Starts the agent.
     *
     * @param repairsInFlightMax commands executed concurrently
     */
    public RepairAgent(KafkaAccess kafka, RepairExecutor work, int repairsInFlightMax) {
        this(
                () ->
                        kafka.withShortTimeout()
                                .groupConsumer(
                                        GROUP, Map.of("max.poll.records", repairsInFlightMax)),
                work,
                repairsInFlightMax);
    }

    RepairAgent(
            Supplier<Consumer<byte[], byte[]>> consumers,
            RepairExecutor work,
            int repairsInFlightMax) {
        this.work = work;
        this.permits = new Semaphore(repairsInFlightMax);
        this.loop =
                new ConsumerLoop(
                        "repair-agent",
                        List.of(Topics.REPAIR_COMMANDS),
                        consumers,
                        Dispatcher::new);
    }

    private final class Dispatcher implements ConsumerLoop.Handler {
        private final Consumer<byte[], byte[]> consumer;
        private final UncommittedCommands pending = new UncommittedCommands();

        Dispatcher(Consumer<byte[], byte[]> consumer) {
            this.consumer = consumer;
        }

        /** Blocks for at most one rebuild, which ends well within the group's poll interval. */
        @Override
        public void onRecords(ConsumerRecords<byte[], byte[]> records) throws InterruptedException {
            for (ConsumerRecord<byte[], byte[]> record : records) {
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
         * Waits for in-flight commands and commits them, so that the next owner does not repeat
         * them.
         */
        @Override
        public void onRevoked() {
            pending.await();
            Map<TopicPartition, OffsetAndMetadata> completed = pending.removeCompleted();
            pending.removeRemaining();
            try {
                try {
                    consumer.commitSync(completed);
                } catch (WakeupException _) {
                    // close() interrupted the poll that runs this callback. A wakeup fires once.
                    consumer.commitSync(completed);
                }
            } catch (RuntimeException e) {
                LOG.warn("cannot commit completed repairs; other agents will repeat them", e);
            }
        }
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
        loop.close();
        threads.shutdownNow();
    }
}
