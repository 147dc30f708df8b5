package io.cyxcloud.testkit;

import io.cyxcloud.events.topic.Compaction;
import io.cyxcloud.events.value.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Runs a {@link Compaction} in memory. */
public final class Compactions {
    private record MemoryOffsets(Map<Bytes, Long> offsets) implements Compaction.Offsets {
        @Override
        public long get(byte[] slot) {
            return offsets.getOrDefault(Bytes.copyOf(slot), -1L);
        }

        @Override
        public void put(byte[] slot, long offset) {
            offsets.put(Bytes.copyOf(slot), offset);
        }
    }

    private Compactions() {}

    /**
     * Returns the records of one partition that a baseline keeps.
     *
     * @param related the arguments of {@link Compaction#addRelated}
     */
    public static <T> List<T> keep(List<T> records, Function<T, Object> event, List<?> related) {
        Compaction compaction = new Compaction(new MemoryOffsets(new HashMap<>()));
        for (int i = 0; i < records.size(); i++) {
            compaction.add(event.apply(records.get(i)), i);
        }
        related.forEach(compaction::addRelated);
        List<T> kept = new ArrayList<>();
        for (int i = 0; i < records.size(); i++) {
            if (compaction.keeps(event.apply(records.get(i)), i)) {
                kept.add(records.get(i));
            }
        }
        return kept;
    }
}
