package io.cyxcloud.placement.projection;

import io.cyxcloud.events.integrity.IntegrityState;
import io.cyxcloud.events.log.IntegrityView;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.placement.projection.ProjectionPositions.Position;
import io.cyxcloud.placement.projection.core.ProjectedTopics;
import io.cyxcloud.placement.projection.core.ProjectedTopics.ProjectedTopic;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * The lag of the projection on one topic.
 *
 * @param behind the number of offsets not yet projected, including transaction markers
 */
public record ProjectionLag(Topic<?> topic, long behind) {
    private static final int REQUEST_TIMEOUT_MS = 5_000;

    /**
     * Compares the offsets stored in the database with the topics' end offsets. Works whether or
     * not a projection is running.
     *
     * @throws ProjectionException if the database query fails, no projection has ever run against
     *     the database, or the tables may have records that the log has lost
     * @throws LogUnavailableException if no broker responds within a few seconds
     */
    public static List<ProjectionLag> of(ProjectionConfig config, KafkaAccess kafka) {
        Map<TopicPartition, Position> positions;
        try (Connection database = ProjectionDatabase.connect(config)) {
            positions = ProjectionPositions.read(database);
        } catch (SQLException e) {
            throw new ProjectionException(config + ": " + e.getMessage(), e);
        }
        try (LogReader reader = reader(kafka)) {
            requireComparable(positions.values(), IntegrityView.read(kafka));
            List<ProjectionLag> all = new ArrayList<>();
            for (ProjectedTopic<?> source : ProjectedTopics.ALL) {
                List<TopicPartition> partitions = reader.partitions(source.topic().name());
                long behind = 0;
                for (Map.Entry<TopicPartition, Long> end :
                        reader.endOffsets(partitions).entrySet()) {
                    Position position = positions.get(end.getKey());
                    behind += end.getValue() - (position == null ? 0 : position.nextOffset());
                }
                all.add(new ProjectionLag(source.topic(), behind));
            }
            return all;
        } catch (KafkaException e) {
            throw new LogUnavailableException("no broker is responding: " + e.getMessage(), e);
        }
    }

    /** Offsets from before a loss say nothing about the records that have them now. */
    static void requireComparable(Collection<Position> positions, IntegrityState log) {
        if (!log.isIntact()) {
            throw new ProjectionException(
                    "the log has lost records, so the tables may be wrong. Run 'cyxcloud recover'",
                    null);
        }
        if (positions.stream().anyMatch(position -> position.generation() != log.generation())) {
            throw new ProjectionException(
                    "the tables are from before a recovery of the log, and may be wrong. Run"
                            + " 'cyxcloud projection --reset' to rebuild them",
                    null);
        }
    }

    private static LogReader reader(KafkaAccess kafka) {
        return new LogReader(
                kafka,
                Map.of(
                        "default.api.timeout.ms",
                        REQUEST_TIMEOUT_MS,
                        "request.timeout.ms",
                        REQUEST_TIMEOUT_MS));
    }
}
