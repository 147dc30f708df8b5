package io.cyxcloud.backup.restore;

import io.cyxcloud.backup.format.Offsets;
import io.cyxcloud.backup.format.core.CheckpointManifest;
import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.codec.RulesHeader;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.value.RulesRange;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.server.PlacementService;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** Finds the rules versions that the records of a backup need. Not thread-safe. */
public final class NeededRules implements Consumer<LoggedRecord> {
    private final List<String> inputs =
            Stream.of(AggregateKind.values())
                    .filter(AggregateKind::isReplayable)
                    .flatMap(kind -> kind.inputs().stream())
                    .toList();
    private final Map<TopicPartition, Integer> versions = new HashMap<>();
    private final Map<TopicPartition, Long> folded;
    private int oldest = Integer.MAX_VALUE;
    private int newest = RulesRange.FIRST;

    /** Takes the offsets before which the checkpoint's stores have folded all records. */
    NeededRules(Map<TopicPartition, Long> folded) {
        this.folded = folded;
    }

    public static NeededRules of(RestorePlan plan) {
        CheckpointManifest checkpoint = plan.checkpoint();
        String group = TopicPrefix.strip(PlacementService.applicationId());
        return new NeededRules(
                checkpoint == null
                        ? Map.of()
                        : Offsets.byPartition(
                                checkpoint.groupOffsets().getOrDefault(group, Map.of())));
    }

    @Override
    public void accept(LoggedRecord logged) {
        ConsumerRecord<byte[], byte[]> record = logged.toConsumerRecord();
        var partition = new TopicPartition(record.topic(), record.partition());
        int version =
                versions.merge(
                        partition,
                        RulesHeader.find(record.headers(), record.topic(), record.value()),
                        Math::max);
        newest = Math.max(newest, version);
        if (version < oldest
                && record.offset() >= folded.getOrDefault(partition, 0L)
                && inputs.contains(record.topic())
                && RecordMarker.isPresent(record)
                && record.value().length > 0) {
            oldest = version;
        }
    }

    public RulesRange range() {
        return new RulesRange(Math.min(oldest, newest), newest);
    }
}
