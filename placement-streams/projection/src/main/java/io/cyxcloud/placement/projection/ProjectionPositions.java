package io.cyxcloud.placement.projection;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads and updates the projection's offsets, which are stored in the same database as the
 * projected rows.
 */
final class ProjectionPositions {
    /**
     * The progress of one batch in one partition.
     *
     * @param from the offset at which the batch began
     * @param to the offset at which the next batch begins
     * @param readUntilMs the timestamp of the batch's last record in Unix ms, or 0 if it had no
     *     records
     */
    record OffsetAdvance(long from, long to, long readUntilMs) {}

    /**
     * The offset at which a partition resumes.
     *
     * @param topicId the topic's id when it was first read
     * @param generation the log's generation at that time
     */
    record Position(String topicId, long generation, long nextOffset) {}

    private ProjectionPositions() {}

    static Map<TopicPartition, Position> read(Connection database) throws SQLException {
        Map<TopicPartition, Position> positions = new HashMap<>();
        try (Statement statement = database.createStatement();
                ResultSet rows =
                        statement.executeQuery(
                                "select topic, log_partition, topic_id, generation, next_offset"
                                        + " from projection_positions")) {
            while (rows.next()) {
                positions.put(
                        new TopicPartition(rows.getString(1), rows.getInt(2)),
                        new Position(rows.getString(3), rows.getLong(4), rows.getLong(5)));
            }
        }
        return positions;
    }

    /** Inserts positions for partitions that have not been read yet. */
    static void add(Connection database, Map<TopicPartition, Position> positions)
            throws SQLException {
        try (PreparedStatement statement =
                database.prepareStatement(
                        "insert into projection_positions"
                                + " (topic, log_partition, topic_id, generation, next_offset)"
                                + " values (?, ?, ?, ?, ?)")) {
            for (Map.Entry<TopicPartition, Position> position : positions.entrySet()) {
                statement.setString(1, position.getKey().topic());
                statement.setInt(2, position.getKey().partition());
                statement.setString(3, position.getValue().topicId());
                statement.setLong(4, position.getValue().generation());
                statement.setLong(5, position.getValue().nextOffset());
                statement.addBatch();
            }
            statement.executeBatch();
        }
    }

    /**
     * Advances the offsets in the transaction that writes the rows.
     *
     * @throws PositionConflictException if a stored offset differs from the start of the batch,
     *     because another process wrote or the tables were reset
     */
    static void advance(Connection database, Map<TopicPartition, OffsetAdvance> steps)
            throws SQLException {
        try (PreparedStatement statement =
                database.prepareStatement(
                        "update projection_positions set next_offset = ?, last_record_at ="
                                + " coalesce(to_timestamp(? / 1000.0), last_record_at) where topic = ?"
                                + " and log_partition = ? and next_offset = ?")) {
            for (Map.Entry<TopicPartition, OffsetAdvance> entry : steps.entrySet()) {
                OffsetAdvance step = entry.getValue();
                statement.setLong(1, step.to());
                if (step.readUntilMs() > 0) {
                    statement.setLong(2, step.readUntilMs());
                } else {
                    statement.setNull(2, java.sql.Types.BIGINT);
                }
                statement.setString(3, entry.getKey().topic());
                statement.setInt(4, entry.getKey().partition());
                statement.setLong(5, step.from());
                statement.addBatch();
            }
            for (int count : statement.executeBatch()) {
                if (count != 1) {
                    throw new PositionConflictException();
                }
            }
        }
    }
}
