package io.cyxcloud.events.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.SequencedMap;
import org.junit.jupiter.api.Test;

class BoundedMapsTest {

    @Test
    void fifoEvictsOldestKeyEvenIfRead() {
        assertThat(overfilled(BoundedMaps.fifo(2))).containsOnlyKeys("second", "third");
    }

    @Test
    void lruKeepsRecentlyReadKey() {
        assertThat(overfilled(BoundedMaps.lru(2))).containsOnlyKeys("first", "third");
    }

    private static Map<String, Integer> overfilled(SequencedMap<String, Integer> map) {
        map.put("first", 1);
        map.put("second", 2);
        assertThat(map.get("first")).isOne();
        map.putLast("third", 3);
        return map;
    }
}
