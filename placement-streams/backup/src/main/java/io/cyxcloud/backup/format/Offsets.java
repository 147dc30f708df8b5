package io.cyxcloud.backup.format;

import io.cyxcloud.events.topic.TopicPrefix;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/** Converts between offsets by partition and their form in manifests. */
public final class Offsets {
    private Offsets() {}

    /** Returns lists by the topics' base names. A partition without an offset gets -1. */
    public static Map<String, List<Long>> byTopic(Map<TopicPartition, Long> offsets) {
        Map<String, List<Long>> byTopic = new TreeMap<>();
        offsets.forEach((partition, offset) -> {
            List<Long> list =
                    byTopic.computeIfAbsent(
                            TopicPrefix.strip(partition.topic()), _ -> new ArrayList<>());
            while (list.size() <= partition.partition()) {
                list.add(-1L);
            }
            list.set(partition.partition(), offset);
        });
        return byTopic;
    }

    /** Returns a mutable map by the partitions' names on the brokers. */
    public static Map<TopicPartition, Long> byPartition(Map<String, List<Long>> offsets) {
        Map<TopicPartition, Long> byPartition = new HashMap<>();
        offsets.forEach((topic, list) -> {
            for (int index = 0; index < list.size(); index++) {
                byPartition.put(new TopicPartition(TopicPrefix.add(topic), index), list.get(index));
            }
        });
        return byPartition;
    }
}
