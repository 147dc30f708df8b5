package io.cyxcloud.backup.format.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExportOrderTest {
    @Test
    void exportsEveryPermanentTopicOnceExceptBrokerSpecificOnes() {
        assertThat(ExportOrder.groups().stream().flatMap(List::stream).toList())
                .doesNotHaveDuplicates()
                .hasSameElementsAs(
                        Topics.ALL.stream()
                                .filter(topic -> topic.retention() == Topic.TopicRetention.FOREVER)
                                .filter(topic -> !topic.equals(Topics.SCHEMAS))
                                .filter(topic -> !topic.equals(Topics.QUARANTINE))
                                .filter(topic -> !topic.equals(Topics.LOG_INTEGRITY))
                                .filter(topic -> !topic.equals(Topics.LOG_BINDINGS))
                                .toList());
    }

    @Test
    void effectsEndBeforeTheirCauses() {
        assertThat(group(Topics.OBJECT_EVENTS)).isLessThan(group(Topics.STREAM_EVENTS));
        assertThat(group(Topics.STREAM_EVENTS)).isLessThan(group(Topics.OBJECT_COMMANDS));
        assertThat(group(Topics.OBJECT_COMMANDS)).isLessThan(group(Topics.PLACEMENTS));
        assertThat(group(Topics.STREAM_EVENTS)).isLessThan(group(Topics.CLUSTER_MAP));
        assertThat(group(Topics.OBJECT_COMMANDS)).isLessThan(group(Topics.BUCKET_COMMANDS));
    }

    private static int group(Topic<?> topic) {
        List<List<Topic<?>>> groups = ExportOrder.groups();
        for (int i = 0; i < groups.size(); i++) {
            if (groups.get(i).contains(topic)) {
                return i;
            }
        }
        throw new AssertionError(topic + " is not exported");
    }
}
