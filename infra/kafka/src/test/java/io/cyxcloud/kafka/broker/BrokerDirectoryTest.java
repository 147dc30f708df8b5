package io.cyxcloud.kafka.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BrokerDirectoryTest {
    @Test
    void deletesStraysOnlyIfAnEarlierTopicRemains(@TempDir Path root) throws IOException {
        BrokerDirectory directory = new BrokerDirectory(root);
        var _ = partition(root.resolve("__cluster_metadata-0"), "raft");
        Path kept = partition(root.resolve("kept-0"), "a");
        Set<String> before = directory.topicIds();
        Path stray = partition(root.resolve("moved-0.1-stray"), "b");

        directory.resolveStrayPartitions(before);
        assertThat(stray).doesNotExist();

        Path only = Files.move(kept, root.resolve("kept-0.2-stray"));
        var _ = partition(kept, "recreated");
        assertThatThrownBy(() -> directory.resolveStrayPartitions(before))
                .hasMessageContaining("cyxcloud recover");
        assertThat(only).exists();
    }

    private static Path partition(Path path, String topicId) throws IOException {
        Files.writeString(
                Files.createDirectory(path).resolve("partition.metadata"),
                "version: 0\ntopic_id: " + topicId);
        return path;
    }
}
