package io.cyxcloud.runtime.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.runtime.config.ConfigLoader;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RequiredTopicTest {
    @Test
    void everyTopicHasABoundAndOnlyExpiringOnesLoseRecordsToTheBrokers() {
        assertThat(topics())
                .allSatisfy(topic -> {
                    Map<String, String> settings = topic.settings();
                    if (topic.bound().contains("expires")) {
                        assertThat(settings.get("retention.bytes")).matches("[1-9][0-9]+");
                    } else if (topic.bound().contains("compacted")) {
                        assertThat(settings).containsEntry("cleanup.policy", "compact");
                    } else {
                        assertThat(settings)
                                .containsEntry("cleanup.policy", "delete")
                                .containsEntry("retention.ms", "-1")
                                .containsEntry("retention.bytes", "-1");
                    }
                });
    }

    @Test
    void noTopicOfTheCatalogueIsKeptWithoutALimit() {
        assertThat(topics())
                .extracting(RequiredTopic::name)
                .containsAll(Topics.ALL.stream().map(Topic::name).toList());
        assertThat(topics())
                .extracting(RequiredTopic::bound)
                .allMatch(bound -> bound.matches("(truncated|compacted|expires|limited): .+"));
    }

    @Test
    void aBoundIsDividedAmongPartitionsAndASegmentHoldsAnyRecord() {
        String name = Topics.DISK_COMMANDS.name();

        assertThat(settings(name, "kafka.transientSize=1GiB"))
                .containsEntry("retention.bytes", String.valueOf(256 << 20))
                .containsEntry("segment.bytes", String.valueOf(32 << 20));
        assertThat(settings(name, "kafka.transientSize=0"))
                .containsEntry("retention.bytes", String.valueOf(Topics.RECORD_BYTES_MAX))
                .containsEntry("segment.bytes", String.valueOf(Topics.RECORD_BYTES_MAX));
    }

    private static Map<String, String> settings(String name, String flag) {
        return topics(flag).stream()
                .filter(topic -> topic.name().equals(name))
                .findFirst()
                .orElseThrow()
                .settings();
    }

    private static List<RequiredTopic> topics(String... flags) {
        return RequiredTopic.all(new ConfigLoader().flags(List.of(flags)).load().kafka());
    }
}
