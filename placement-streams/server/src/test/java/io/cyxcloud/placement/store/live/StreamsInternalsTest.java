package io.cyxcloud.placement.store.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.placement.server.StandbyFirstAssignor;
import java.io.File;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.processor.TaskId;
import org.apache.kafka.streams.processor.internals.StateDirectory;
import org.apache.kafka.streams.processor.internals.assignment.AssignorConfiguration;
import org.apache.kafka.streams.processor.internals.assignment.ReferenceContainer;
import org.apache.kafka.streams.state.internals.OffsetCheckpoint;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the assumptions about Kafka Streams that the compiler cannot. */
class StreamsInternalsTest {
    @TempDir private Path directory;

    @Test
    void kafkaStreamsReadsAnAnnouncedPosition() throws Exception {
        TaskId task = new TaskId(1, 2);
        TopicPartition changelog = new TopicPartition("changelog", 2);
        try (var state =
                new StateDirectory(new StreamsConfig(config()), Time.SYSTEM, true, false)) {
            var _ = state.initializeProcessId();
            new StoreDirectory(directory.resolve("rows"), directory.resolve("app"), changelog)
                    .announce(task.toString(), new ChangelogPosition(8, false, -1, 0));

            Method tasks = StateDirectory.class.getDeclaredMethod("listNonEmptyTaskDirectories");
            Method file = StateDirectory.class.getDeclaredMethod("checkpointFileFor", TaskId.class);
            tasks.setAccessible(true);
            file.setAccessible(true);
            assertThat((List<?>) tasks.invoke(state)).hasSize(1);
            assertThat(new OffsetCheckpoint((File) file.invoke(state, task)).read())
                    .isEqualTo(Map.of(changelog, 7L));
            assertThat(state.getOrCreateDirectoryForTask(task)).hasName("1_2");
        }
    }

    @Test
    void kafkaStreamsCreatesOurAssignor() {
        Map<String, Object> config = config();
        config.put(
                StreamsConfig.InternalConfig.INTERNAL_TASK_ASSIGNOR_CLASS,
                StandbyFirstAssignor.class.getName());
        Map<String, Object> consumer =
                new StreamsConfig(config).getMainConsumerConfigs("app", "client", 0);
        consumer.put(
                StreamsConfig.InternalConfig.REFERENCE_CONTAINER_PARTITION_ASSIGNOR,
                new ReferenceContainer());

        assertThat(new AssignorConfiguration(consumer).taskAssignor())
                .isInstanceOf(StandbyFirstAssignor.class);
    }

    private Map<String, Object> config() {
        return new HashMap<>(
                Map.of(
                        "application.id",
                        "app",
                        "bootstrap.servers",
                        "127.0.0.1:1",
                        "state.dir",
                        directory.toString()));
    }
}
