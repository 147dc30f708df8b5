package io.cyxcloud.repair.agent;

import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.GroupConsumer;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.repair.RepairCommand;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.topic.Topics;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes repair commands as a member of a consumer group and commits them when their outcomes are in
 * the log, so that a command whose agent dies is taken by another. One thread polls; some commands
 * are carried out at once on virtual threads, and the next one begins when any of them ends.
 */
public final class RepairAgent implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RepairAgent.class);
    private static final String GROUP = "cyx-repair-agents";
    private static final Duration POLL_MAX = Duration.ofMillis(500);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** A rebuild ends after a few request timeouts; between two polls there is one at most. */
    private static final int POLL_INTERVAL_MS_MAX = 300_000;

    private static final Duration CLOSE_MAX = Duration.ofSeconds(10);

    private final RecordDecoder<RepairCommand> decoder =
            RecordDecoder.strict(Topics.REPAIR_COMMANDS);
    private final RepairWork work;
    private final Consumer<byte[], byte[]> consumer;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final TakenCommands taken = new TakenCommands();
    private final Semaphore free;
    private final Thread poller;
    private volatile boolean closed;

    /**
     * Starts.
     *
     * @param repairsInFlightMax commands carried out at once
     */
    public RepairAgent(KafkaAccess kafka, RepairWork work, int repairsInFlightMax) {
        this(consumer(kafka, repairsInFlightMax), work, repairsInFlightMax);
    }

    /** Closes the consumer in the end. */
    RepairAgent(Consumer<byte[], byte[]> consumer, RepairWork work, int repairsInFlightMax) {
        this.work = work;
        this.free = new Semaphore(repairsInFlightMax);
        this.consumer = consumer;
        this.poller = Thread.ofPlatform().name("repair-agent").start(this::run);
    }

    private static Consumer<byte[], byte[]> consumer(KafkaAccess kafka, int repairsInFlightMax) {
        return kafka.prompt()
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
            consumer.subscribe(List.of(Topics.REPAIR_COMMANDS.name()), new Settlement());
            while (!closed) {
                turn();
            }
            settle();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            GroupConsumer.leave(consumer);
        }
    }

    /** Whatever goes wrong, another turn follows: nobody else polls in this process. */
    private void turn() throws InterruptedException {
        try {
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL_MAX)) {
                free.acquire();
                taken.add(
                        new TopicPartition(record.topic(), record.partition()),
                        record.offset(),
                        CompletableFuture.runAsync(() -> take(record), threads)
                                .whenComplete((_, _) -> free.release()));
            }
            commitEnded();
            Optional<Throwable> failure = taken.failure();
            if (failure.isPresent()) {
                LOG.warn("the log did not take an outcome: repairs are taken again", failure.get());
                takeAgain();
                Thread.sleep(PAUSE);
            }
        } catch (RuntimeException e) {
            LOG.warn("no repairs are taken for a moment", e);
            Thread.sleep(PAUSE);
        }
    }

    /** What is not committed because this fails is so with the next one. */
    private void commitEnded() {
        Map<TopicPartition, OffsetAndMetadata> ended = taken.removeEnded();
        if (!ended.isEmpty()) {
            consumer.commitAsync(
                    ended,
                    (_, e) -> {
                        if (e != null) {
                            LOG.warn("{} is not committed yet", ended, e);
                        }
                    });
        }
    }

    private void takeAgain() {
        taken.await();
        commitEnded();
        taken.removeRest().forEach(consumer::seek);
    }

    /** Before others take over: what is under way ends, and is not begun again by them. */
    private void settle() {
        taken.await();
        Map<TopicPartition, OffsetAndMetadata> ended = taken.removeEnded();
        taken.removeRest();
        try {
            consumer.commitSync(ended);
        } catch (RuntimeException e) {
            LOG.warn("repairs that ended are taken again by others", e);
        }
    }

    private final class Settlement implements ConsumerRebalanceListener {
        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            settle();
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}
    }

    private void take(ConsumerRecord<byte[], byte[]> record) {
        // A record of newer software throws and is not committed: an upgraded agent takes it.
        decoder.read(record).ifPresent(this::carryOut);
    }

    private void carryOut(RepairCommand command) {
        switch (command) {
            case RepairScheduled scheduled -> work.carryOut(scheduled);
        }
    }

    /**
     * Waits for what is being carried out, for a few seconds at most; the rest is not committed.
     */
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
