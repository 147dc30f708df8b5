package io.cyxcloud.admin.quarantine.core;

import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.integrity.AlertKind;
import io.cyxcloud.events.quarantine.QuarantineEvent;
import io.cyxcloud.events.quarantine.QuarantineEvent.NewerRecordFound;
import io.cyxcloud.events.quarantine.QuarantineEvent.NewerRecordPassed;
import io.cyxcloud.events.quarantine.QuarantineEvent.QuarantineAcknowledged;
import io.cyxcloud.events.quarantine.QuarantineEvent.RecordsQuarantined;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Plural;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The fold of {@code cyx.quarantine}. Its size depends on the number of partitions, not on the
 * number of foreign records. For one thread.
 */
public final class Quarantine {
    /** A newer record on one of these topics stops a metadata partition. */
    private static final Set<String> METADATA_INPUTS =
            Stream.of(
                            Topics.BUCKET_COMMANDS,
                            Topics.OBJECT_COMMANDS,
                            Topics.IDENTITY_COMMANDS,
                            Topics.MEMBERSHIP_COMMANDS,
                            Topics.PLACEMENTS,
                            Topics.SHARD_EVENTS,
                            Topics.STREAM_EVENTS)
                    .map(Topic::baseName)
                    .collect(Collectors.toUnmodifiableSet());

    private final Map<String, Long> lastOffsets = new HashMap<>();
    private final Map<String, NewerRecordFound> newer = new TreeMap<>();
    private @Nullable RecordsQuarantined latest;
    private long recordCount;
    private long acknowledgedCount;

    /**
     * Applies an event. Records are reported at least once, so repeats are ignored.
     *
     * @return the records that this event quarantines for the first time, if any
     */
    public Optional<RecordsQuarantined> apply(QuarantineEvent event) {
        switch (event) {
            case RecordsQuarantined run -> {
                return add(run);
            }
            case QuarantineAcknowledged ack ->
                    acknowledgedCount =
                            Math.clamp(ack.recordCount(), acknowledgedCount, recordCount);
            case NewerRecordFound found -> newer.put(name(found.topic(), found.partition()), found);
            case NewerRecordPassed passed -> newer.remove(name(passed.topic(), passed.partition()));
        }
        return Optional.empty();
    }

    /** Returns the number of records that were ever quarantined. */
    public long recordCount() {
        return recordCount;
    }

    /** Returns how many of the first records an operator has acknowledged. */
    public long acknowledgedCount() {
        return acknowledgedCount;
    }

    /** Returns the record of newer software that blocks a partition, if any. */
    public Optional<NewerRecordFound> blocking(String topic, int partition) {
        return Optional.ofNullable(newer.get(name(topic, partition)));
    }

    /** Returns at most one alert about newer software and one about foreign records. */
    public List<Alert> alerts() {
        List<Alert> alerts = new ArrayList<>();
        newer.values().stream()
                .max(Comparator.comparing(found -> METADATA_INPUTS.contains(found.topic())))
                .map(Quarantine::upgradeAlert)
                .ifPresent(alerts::add);
        if (latest != null && recordCount > acknowledgedCount) {
            long count = recordCount - acknowledgedCount;
            String message =
                    "%s quarantined, the last at %s/%d (%s): inspect with 'cyxcloud quarantine', then run 'cyxcloud quarantine --ack'"
                            .formatted(
                                    Plural.of(count, "foreign record"),
                                    name(latest.topic(), latest.partition()),
                                    latest.lastOffset(),
                                    latest.reason());
            alerts.add(new Alert(AlertKind.QUARANTINED_RECORD, false, message));
        }
        return alerts;
    }

    private Optional<RecordsQuarantined> add(RecordsQuarantined run) {
        String partition = name(run.topic(), run.partition());
        long first = Math.max(run.firstOffset(), lastOffsets.getOrDefault(partition, -1L) + 1);
        if (first > run.lastOffset()) {
            return Optional.empty();
        }
        RecordsQuarantined added =
                new RecordsQuarantined(
                        run.topic(), run.partition(), first, run.lastOffset(), run.reason());
        lastOffsets.put(partition, run.lastOffset());
        recordCount += added.recordCount();
        latest = added;
        return Optional.of(added);
    }

    private static Alert upgradeAlert(NewerRecordFound found) {
        return new Alert(
                AlertKind.UPGRADE_REQUIRED,
                METADATA_INPUTS.contains(found.topic()),
                "newer CyxCloud software wrote %s/%d: upgrade all metadata instances ('cyxcloud role metadata')"
                        .formatted(name(found.topic(), found.partition()), found.offset()));
    }

    private static String name(String topic, int partition) {
        return topic + "/" + partition;
    }
}
