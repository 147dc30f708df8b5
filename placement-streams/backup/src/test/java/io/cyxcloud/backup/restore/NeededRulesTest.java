package io.cyxcloud.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.codec.RulesHeader;
import io.cyxcloud.events.log.LoggedHeader;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.RulesRange;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class NeededRulesTest {
    private final NeededRules rules =
            new NeededRules(Map.of(new TopicPartition(Topics.PLACEMENTS.name(), 0), 1L));

    @Test
    void anOldVersionIsNeededOnlyForRecordsThatAreFoldedUnderIt() {
        add(Topics.AUDIT, 1);
        add(Topics.PLACEMENTS, 1);
        add(Topics.OBJECT_COMMANDS, 3);
        add(Topics.OBJECT_COMMANDS, 2);
        assertThat(rules.range()).isEqualTo(RulesRange.of(3));
        add(Topics.BUCKET_COMMANDS, 2);
        assertThat(rules.range()).isEqualTo(new RulesRange(2, 3));
    }

    private void add(Topic<?> topic, int version) {
        byte[] value = {1};
        List<LoggedHeader> headers =
                Stream.of(RulesHeader.add(RecordMarker.of(topic.name(), value), version).toArray())
                        .map(header -> new LoggedHeader(header.key(), Bytes.copyOf(header.value())))
                        .toList();
        rules.accept(
                new LoggedRecord(topic.baseName(), 0, 0, 0, null, Bytes.copyOf(value), headers));
    }
}
