package io.cyxcloud.shardstore.kafka;

import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.disk.DiskCommand;
import io.cyxcloud.events.log.ConsumerLoop;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.DiskId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Consumes one node's commands in order on a single thread, resuming from the committed offset.
 * Offsets are committed after the sink returns, so delivery is at least once.
 *
 * <p>The broker expires the offset of a node that is down for a week. The node then rereads all
 * retained commands, which is safe because they are idempotent.
 */
public final class NodeCommandFeed implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeCommandFeed.class);
    private static final Duration POLL_MAX = Duration.ofSeconds(5);

    /** A command has up to 1,000 shards. */
    private static final int COMMANDS_PER_POLL_MAX = 20;

    private final RecordDecoder<DiskCommand> decoder = RecordDecoder.strict(Topics.DISK_COMMANDS);
    private final DiskId node;
    private final Consumer<DiskCommand> sink;
    private final ConsumerLoop loop;

    /** Starts the consumer thread. */
    public NodeCommandFeed(KafkaAccess kafka, DiskId node, Consumer<DiskCommand> sink) {
        this.node = node;
        this.sink = sink;
        Map<String, ?> properties =
                Map.of(
                        "max.poll.records",
                        COMMANDS_PER_POLL_MAX,
                        "fetch.max.wait.ms",
                        (int) POLL_MAX.toMillis());
        this.loop =
                new ConsumerLoop(
                        "commands-" + node,
                        List.of(),
                        () -> kafka.groupConsumer("cyx-disk-" + node, properties),
                        Dispatcher::new);
    }

    /** Reads the node's partition. The group only stores the offset, and is never joined. */
    private final class Dispatcher implements ConsumerLoop.Handler {
        private final org.apache.kafka.clients.consumer.Consumer<?, ?> consumer;

        Dispatcher(org.apache.kafka.clients.consumer.Consumer<?, ?> consumer) {
            this.consumer = consumer;
            String topic = Topics.DISK_COMMANDS.name();
            int count = consumer.partitionsFor(topic).size();
            int partition = RecordKeys.partition(RecordKeys.ofText(node.value()), count);
            consumer.assign(List.of(new TopicPartition(topic, partition)));
        }

        @Override
        public Duration pollTimeout() {
            return POLL_MAX;
        }

        @Override
        public void onRecords(ConsumerRecords<byte[], byte[]> records) {
            records.forEach(NodeCommandFeed.this::handle);
            if (records.isEmpty()) {
                return;
            }
            try {
                consumer.commitSync();
            } catch (InterruptException e) {
                throw e;
            } catch (KafkaException e) {
                // Restarting at the committed offset would repeat the deletions.
                LOG.warn(
                        "disk {}: cannot commit its command offset; the next commit covers it",
                        node,
                        e);
            }
        }
    }

    private void handle(ConsumerRecord<byte[], byte[]> record) {
        DiskCommand command = decoder.read(record).orElse(null);
        if (command == null || !command.disk().equals(node)) {
            return;
        }
        try {
            sink.accept(command);
        } catch (KafkaException e) {
            throw e;
        } catch (RuntimeException e) {
            LOG.error("disk {}: a command failed and will be resent", node, e);
        }
    }

    /** Stops consuming and waits a few seconds at most for the current command. */
    @Override
    public void close() {
        loop.close();
    }
}
