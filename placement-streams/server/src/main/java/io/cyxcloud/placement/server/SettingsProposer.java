package io.cyxcloud.placement.server;

import io.cyxcloud.events.object.ObjectCommand.ProposeSettings;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.FoldSettings;
import io.cyxcloud.placement.api.CommandLog;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.row.ProposalsRow;
import io.cyxcloud.placement.topology.ServedPartitions;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts this instance's {@link FoldSettings} into the log. It proposes them to every object
 * partition when its folds start. After that it writes only to a partition that it serves, if its
 * proposal is missing there or another instance has departed. Not thread-safe.
 */
public final class SettingsProposer {
    /** An instance that is merely down must keep its history. */
    private static final Duration ABSENCE_MAX = Duration.ofDays(1);

    /** Gives an append time to be acknowledged and folded. */
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(SettingsProposer.class);

    private final ServedPartitions served;
    private final CommandLog log;
    private final String self;
    private final FoldSettings settings;
    private final Set<Integer> acknowledged = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> absentSinceNs = new HashMap<>();
    private boolean hasStarted;
    private boolean hasWarned;
    private long checkedNs;

    public SettingsProposer(
            ServedPartitions served, CommandLog log, String self, FoldSettings settings) {
        this.served = served;
        this.log = log;
        this.self = self;
        this.settings = settings;
    }

    /**
     * Appends the proposals that are due.
     *
     * @param isPaused whether the folds are stopped for a reconciliation
     * @param group the query endpoints of the running instances; empty if unknown
     */
    public void step(boolean isPaused, List<String> group, long nowNs) {
        if (isPaused || served.evidence().finding().isPresent()) {
            acknowledged.clear(); // The log may have lost them.
            hasStarted = false;
            return;
        }
        if (hasStarted && nowNs - checkedNs < CHECK_INTERVAL.toNanos()) {
            return;
        }
        int partitionCount = log.partitionCount(Topics.OBJECT_COMMANDS);
        hasStarted = true;
        checkedNs = nowNs;
        Set<String> absent = new HashSet<>();
        absentSinceNs.keySet().removeIf(one -> group.isEmpty() || group.contains(one));
        for (int partition = 0; partition < partitionCount; partition++) {
            if (!acknowledged.contains(partition)) {
                propose(partition, List.of());
            } else if (served.serves(MetadataTable.OBJECTS, partition)) {
                ProposalsRow row = served.object(partition).proposals();
                check(partition, row, nowNs);
                absent.addAll(row.proposals().keySet());
            }
        }
        group.forEach(absent::remove);
        absentSinceNs.keySet().retainAll(absent);
        absent.forEach(one -> absentSinceNs.putIfAbsent(one, nowNs));
    }

    private void check(int partition, ProposalsRow row, long nowNs) {
        List<String> departed =
                row.proposals().keySet().stream()
                        .filter(one ->
                                nowNs - absentSinceNs.getOrDefault(one, nowNs)
                                        >= ABSENCE_MAX.toNanos())
                        .toList();
        if (!departed.isEmpty() || !settings.equals(row.proposals().get(self))) {
            propose(partition, departed);
        } else if (!hasWarned && !settings.equals(row.settings().orElseThrow())) {
            hasWarned = true;
            LOG.warn(
                    "history.window differs between machines, so the longest applies: {}",
                    row.proposals());
        }
    }

    private void propose(int partition, List<String> departed) {
        var command =
                new ProposeSettings(new CommandId(UUID.randomUUID()), self, settings, departed);
        var _ =
                log.append(
                                Topics.OBJECT_COMMANDS,
                                partition,
                                RecordKeys.ofText("settings"),
                                command)
                        .thenRun(() -> acknowledged.add(partition));
    }
}
