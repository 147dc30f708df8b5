package io.cyxcloud.jobs.engine;

import io.cyxcloud.events.bucket.BucketEvent;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.ConsumerLoop;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.Topics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;

/**
 * Runs tasks in one gateway: the one that is assigned the partition of {@code cyx.bucket-events}.
 * Nothing fences a former owner, so two may overlap. Thread-safe.
 */
public final class GatewayElection implements AutoCloseable {
    private static final String GROUP = "cyx-packer";
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(1);

    /** The work of one assignment, which stores no progress. */
    public interface Task {
        /** Receives every bucket event from the beginning, also while the loops run. */
        void apply(BucketEvent event);

        /** Starts the work, once the events are current. The election closes the loops. */
        List<PollLoop> start();
    }

    private final Supplier<List<Task>> newTasks;
    private final RecordDecoder<BucketEvent> decoder = RecordDecoder.lenient(Topics.BUCKET_EVENTS);
    private final ConsumerLoop loop;

    /** Starts the polling thread, which creates new tasks for each assignment. */
    public GatewayElection(KafkaAccess kafka, Supplier<List<Task>> newTasks) {
        this.newTasks = newTasks;
        this.loop =
                ConsumerLoop.history(
                        "packer",
                        Topics.BUCKET_EVENTS,
                        kafka,
                        GROUP,
                        ConsumerLoop.Start.ARCHIVE,
                        Candidate::new);
    }

    @Override
    public void close() {
        loop.close();
    }

    private final class Candidate implements ConsumerLoop.Handler {
        private final Consumer<?, ?> consumer;
        private final List<PollLoop> running = new ArrayList<>();
        private List<Task> tasks = newTasks.get();

        Candidate(Consumer<?, ?> consumer) {
            this.consumer = consumer;
        }

        @Override
        public void onRecords(ConsumerRecords<byte[], byte[]> records) {
            for (var record : records) {
                decoder.read(record).ifPresent(event -> tasks.forEach(task -> task.apply(event)));
            }
            if (running.isEmpty() && isCaughtUp()) {
                tasks.forEach(task -> running.addAll(task.start()));
            }
        }

        private boolean isCaughtUp() {
            return !consumer.assignment().isEmpty()
                    && consumer.assignment().stream()
                            .allMatch(partition -> consumer.currentLag(partition).orElse(1) == 0);
        }

        @Override
        public void onRevoked() {
            running.forEach(PollLoop::close);
            running.clear();
            tasks = newTasks.get();
        }

        @Override
        public Duration pollTimeout() {
            return POLL_TIMEOUT;
        }
    }
}
