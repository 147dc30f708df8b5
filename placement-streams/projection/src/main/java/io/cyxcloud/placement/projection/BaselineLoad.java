package io.cyxcloud.placement.projection;

import io.cyxcloud.events.log.Baselines;
import io.cyxcloud.events.log.SkippedOffsets;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.projection.ProjectionPositions.OffsetAdvance;
import io.cyxcloud.placement.projection.core.ProjectedTopics;
import io.cyxcloud.placement.projection.core.Table;
import io.cyxcloud.placement.projection.core.Tables;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the tables of current state with the archive's baselines. This is one transaction,
 * because a baseline cannot be resumed after it was replaced. Tables of events keep their rows.
 */
final class BaselineLoad {
    private static final Logger LOG = LoggerFactory.getLogger(BaselineLoad.class);

    /** The topics that have a baseline only after a loss, and the tables that it replaces. */
    static final Map<Topic<?>, List<Table>> AFTER_LOSS =
            Map.of(
                    Topics.BUCKET_EVENTS,
                    List.of(Tables.BUCKETS),
                    Topics.IDENTITY_EVENTS,
                    List.of(Tables.USERS),
                    Topics.DISK_EVENTS,
                    List.of(),
                    Topics.USAGE_EVENTS,
                    List.of());

    private BaselineLoad() {}

    /**
     * Loads the baselines and commits. After an exception, the caller must close the connection.
     *
     * @param positions the offsets in the database
     * @return the new offsets; 0 for a partition of the state topics that has no baseline
     */
    static Map<TopicPartition, Long> run(
            Connection database,
            Baselines baselines,
            Map<TopicPartition, Long> positions,
            ProjectionBatch.RecordFolder recordFolder)
            throws SQLException {
        LOG.info("loading objects, uploads, chunks and shards from the archive's baselines");
        List<String> topics =
                new ArrayList<>(ProjectedTopics.STATE.stream().map(Topic::name).toList());
        List<Table> tables = new ArrayList<>(ProjectedTopics.STATE_TABLES);
        AFTER_LOSS.forEach((topic, replaced) -> {
            var partition = new TopicPartition(topic.name(), 0);
            if (positions.getOrDefault(partition, 0L) < baselines.end(partition)) {
                topics.add(topic.name());
                tables.addAll(replaced);
            }
        });
        Map<TopicPartition, OffsetAdvance> steps = new HashMap<>();
        positions.forEach((partition, position) -> {
            if (topics.contains(partition.topic())) {
                steps.put(partition, new OffsetAdvance(position, baselines.end(partition), 0));
            }
        });
        ProjectionPositions.advance(database, steps); // First: a reset locks in this order too.
        try (Statement statement = database.createStatement()) {
            statement.execute(
                    tables.stream()
                            .map(Table::name)
                            .collect(Collectors.joining(", ", "truncate ", "")));
        }
        for (TopicPartition partition : steps.keySet()) {
            if (partition.topic().equals(Topics.DISK_EVENTS.name())) {
                continue; // Their table lists only events that happened.
            }
            baselines.read(
                    partition,
                    records -> RowChangeWriter.write(database, recordFolder.fold(records)));
        }
        database.commit();

        Map<TopicPartition, Long> next = new HashMap<>(positions);
        steps.forEach((partition, step) -> {
            next.put(partition, step.to());
            // No state replaces a lost statement, so a new projection lacks it too.
            boolean lacksRows =
                    step.from() > 0 || partition.topic().equals(Topics.USAGE_EVENTS.name());
            if (lacksRows && step.from() < step.to()) {
                SkippedOffsets.report("the projection", partition, step.from(), step.to());
            }
        });
        return next;
    }
}
