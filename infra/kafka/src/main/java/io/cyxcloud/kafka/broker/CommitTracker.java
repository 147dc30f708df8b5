package io.cyxcloud.kafka.broker;

import io.cyxcloud.runtime.log.TopicDefinition;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import kafka.server.ReplicaManager;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.image.publisher.MetadataPublisher;
import org.apache.kafka.server.partition.PartitionListener;

/**
 * Keeps the {@link CommitMarks} of a running broker and its controller. It must be installed after
 * the broker's own publisher, which creates the partitions. Kafka calls it on several threads.
 */
final class CommitTracker implements MetadataPublisher {
    private final ReplicaManager replicas;
    private final CommitMarks.Writer marks;
    private final Consumer<String> onFailure;
    private final Set<String> watched = ConcurrentHashMap.newKeySet();

    CommitTracker(ReplicaManager replicas, CommitMarks.Writer marks, Consumer<String> onFailure) {
        this.replicas = replicas;
        this.marks = marks;
        this.onFailure = onFailure;
    }

    @Override
    public String name() {
        return "CommitTracker";
    }

    @Override
    public void onMetadataUpdate(
            MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
        String controller = CommitMarks.key(Uuid.METADATA_TOPIC_ID.toString(), 0);
        write(() -> marks.raise(controller, image.offset() + 1));
        for (TopicImage topic : image.topics().topicsById().values()) {
            if (!TopicDefinition.isTransient(topic.name())) {
                topic.partitions().keySet().forEach(index -> watch(topic, index));
            }
        }
    }

    @Override
    public void close() {}

    private void watch(TopicImage topic, int index) {
        String key = CommitMarks.key(topic.id().toString(), index);
        if (!watched.contains(key)
                && replicas.maybeAddListener(
                        new TopicPartition(topic.name(), index), new Listener(key))) {
            watched.add(key);
        }
    }

    private interface Write {
        void run() throws IOException;
    }

    private void write(Write write) {
        try {
            write.run();
        } catch (IOException e) {
            onFailure.accept("cannot write %s: %s".formatted(CommitMarks.FILE_NAME, e));
        }
    }

    private final class Listener implements PartitionListener {
        private final String key;

        Listener(String key) {
            this.key = key;
        }

        @Override
        public void onHighWatermarkUpdated(TopicPartition partition, long offset) {
            write(() -> marks.raise(key, offset));
        }

        @Override
        public void onDeleted(TopicPartition partition) {
            write(() -> marks.clear(key));
            watched.remove(key);
        }
    }
}
