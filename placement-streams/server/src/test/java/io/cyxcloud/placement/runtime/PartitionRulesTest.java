package io.cyxcloud.placement.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.codec.RulesHeader;
import io.cyxcloud.events.value.RulesRange;
import io.cyxcloud.placement.model.MapStore;
import io.cyxcloud.placement.store.Rows;
import java.util.List;
import org.apache.kafka.streams.processor.api.Record;
import org.junit.jupiter.api.Test;

class PartitionRulesTest {
    private final Rows rows = new Rows(new MapStore("test"));

    @Test
    void anInputKeepsItsHighestVersionAcrossARestart() {
        PartitionRules rules = open(1, 2);
        assertThat(rules.of(0, record("a", 1, 9))).isOne();
        rules.store(0, rules.of(0, record("a", 2, 0)));
        assertThat(rules.of(0, record("a", 1, 9))).as("a late writer").isEqualTo(2);
        assertThat(open(2, 3).of(0, record("a", 1, 9))).isEqualTo(2);
        assertThat(rules.of(1, record("b", 1, 9))).as("another input").isOne();
        assertThatThrownBy(() -> open(1, 1))
                .hasMessageContaining("state of a needs rules version 2");
    }

    @Test
    void refusesUnsupportedVersionsExceptOnSkippedRecords() {
        PartitionRules rules = open(2, 3);
        assertThatThrownBy(() -> rules.of(0, record("a", 4, 9)))
                .hasMessageContaining("newer release");
        assertThatThrownBy(() -> rules.of(0, record("a", 1, 9)))
                .hasMessageContaining("earlier release");
        assertThat(rules.of(0, record("a", 1, 0))).as("padding").isOne();
        assertThat(rules.of(0, record("foreign", 4, 9))).isOne();
    }

    private PartitionRules open(int oldest, int newest) {
        return new PartitionRules(rows, List.of("a", "b"), new RulesRange(oldest, newest));
    }

    private static Record<byte[], byte[]> record(String topic, int version, int sizeBytes) {
        byte[] value = new byte[sizeBytes];
        return new Record<>(
                value, value, 0, RulesHeader.add(RecordMarker.of(topic, value), version));
    }
}
