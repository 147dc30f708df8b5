package io.cyxcloud.shardstore.kafka;

import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.codec.UnreadableRecordException;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.node.NodeCommand;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.NodeId;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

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
    private static final Duration RETRY_BACKOFF = Duration.ofSeconds(1);
    private static final Duration CLOSE_MAX = Duration.ofSeconds(10);

    /** A command has up to 1,000 shards. */
    private static final int COMMANDS_PER_POLL_MAX = 20;

    private final RecordDecoder<NodeCommand> decoder = RecordDecoder.strict(Topics.NODE_COMMANDS);
    private final NodeId node;
    private final Consumer<NodeCommand> sink;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final Thread thread;
    private volatile boolean closed;

    /** Starts the consumer thread. */
    public NodeCommandFeed(KafkaAccess kafka, NodeId node, Consumer<NodeCommand> sink) {
        this.node = node;
        this.sink = sink;
        this.consumer =
                kafka.reader(
                        Map.of(
                                "group.id",
                                "cyx-node-" + node,
                                "auto.offset.reset",
                                "earliest",
                                "max.poll.records",
                                COMMANDS_PER_POLL_MAX,
                                "fetch.max.wait.ms",
                                (int) POLL_MAX.toMillis()));
        this.thread = Thread.ofPlatform().daemon().name("commands-" + node).start(this::run);
    }

    private void run() {
        try {
            boolean assigned = false;
            while (!closed) {
                try {
                    if (!assigned) {
                        consumer.assign(List.of(partition()));
                        assigned = true;
                    }
                    pollOnce();
                } catch (WakeupException e) {
                    // The feed is closing.
                } catch (KafkaException e) {
                    LOG.warn("node {}: failed to read commands; retrying: {}", node, e.toString());
                    Thread.sleep(RETRY_BACKOFF);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.error(
                    "node {}: command consumer failed; restart the node to resume commands",
                    node,
                    e);
        } finally {
            KafkaAccess.closeQuickly(consumer);
        }
    }

    private TopicPartition partition() {
        String topic = Topics.NODE_COMMANDS.name();
        int count = consumer.partitionsFor(topic).size();
        return new TopicPartition(
                topic, RecordKeys.partition(RecordKeys.ofText(node.value()), count));
    }

    private void pollOnce() {
        ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL_MAX);
        for (ConsumerRecord<byte[], byte[]> record : records) {
            handle(record);
        }
        if (!records.isEmpty()) {
            consumer.commitSync();
        }
    }

    private void handle(ConsumerRecord<byte[], byte[]> record) {
        NodeCommand command;
        try {
            command = decoder.read(record).orElse(null);
        } catch (UnreadableRecordException e) {
            // Written by a newer version. Commands that are not executed are resent.
            LOG.error(
                    "skipping unreadable record {}/{}/{}",
                    record.topic(),
                    record.partition(),
                    record.offset(),
                    e);
            return;
        }
        if (command == null || !command.node().equals(node)) {
            return;
        }
        try {
            sink.accept(command);
        } catch (KafkaException e) {
            throw e;
        } catch (RuntimeException e) {
            LOG.error("node {}: a command failed and will be resent", node, e);
        }
    }

    /** Stops consuming and waits a few seconds at most for the current command. */
    @Override
    public void close() {
        closed = true;
        consumer.wakeup();
        try {
            if (!thread.join(CLOSE_MAX)) {
                thread.interrupt();
            }
        } catch (InterruptedException e) {
            thread.interrupt();
            Thread.currentThread().interrupt();
        }
    }
}
