package io.cyxcloud.placement.projection;

import io.cyxcloud.events.log.Baselines;
import io.cyxcloud.placement.projection.ProjectionPositions.OffsetAdvance;
import io.cyxcloud.placement.projection.ProjectionPositions.Position;
import io.cyxcloud.placement.projection.core.Table;
import io.cyxcloud.placement.projection.core.Tables;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** The projection tables in a dedicated schema of a real PostgreSQL. */
final class TestSchema implements AutoCloseable {
    private static int count;

    final ProjectionConfig config;
    private final ProjectionBatch.RecordFolder recordFolder =
            new ProjectionBatch.RecordFolder(_ -> RandomLog.PARTITIONS);
    private Connection database;

    TestSchema(String url) throws SQLException {
        String schema = "s" + count++;
        this.config =
                new ProjectionConfig(url + "&currentSchema=" + schema, "", Duration.ofDays(3));
        try (Connection any =
                        ProjectionDatabase.connect(
                                new ProjectionConfig(url, "", Duration.ofDays(3)));
                Statement statement = any.createStatement()) {
            statement.execute("create schema " + schema);
            any.commit();
        }
        ProjectionDatabase.migrate(config);
        this.database = ProjectionDatabase.connect(config);
    }

    /** Folds all records in batches of random sizes. */
    void fold(List<ConsumerRecord<byte[], byte[]>> records, Random random, int batchMax)
            throws SQLException {
        for (int from = 0; from < records.size(); ) {
            int to = Math.min(records.size(), from + 1 + random.nextInt(batchMax));
            fold(records.subList(from, to), UnaryOperator.identity());
            from = to;
        }
    }

    /**
     * Folds one batch.
     *
     * @param faults wraps the connection to inject failures
     */
    void fold(List<ConsumerRecord<byte[], byte[]>> records, UnaryOperator<Connection> faults)
            throws SQLException {
        Map<TopicPartition, OffsetAdvance> steps = new HashMap<>();
        for (ConsumerRecord<byte[], byte[]> record : records) {
            TopicPartition partition = new TopicPartition(record.topic(), record.partition());
            OffsetAdvance before = steps.get(partition);
            steps.put(
                    partition,
                    new OffsetAdvance(
                            before == null ? record.offset() : before.from(),
                            record.offset() + 1,
                            record.timestamp()));
        }
        new ProjectionBatch(recordFolder.fold(records), steps).write(faults.apply(database));
    }

    /** Registers every partition of the records at offset 0. */
    void begin(List<ConsumerRecord<byte[], byte[]>> records) throws SQLException {
        ProjectionPositions.add(
                database,
                records.stream()
                        .map(record -> new TopicPartition(record.topic(), record.partition()))
                        .distinct()
                        .collect(Collectors.toMap(p -> p, _ -> new Position("id", 0, 0))));
        database.commit();
    }

    /** Resumes as a starting projection does, and returns its offsets. */
    Map<TopicPartition, Long> resume(Map<TopicPartition, Position> initialPositions)
            throws SQLException {
        return Projection.positions(database, initialPositions);
    }

    /** Returns the stored positions. */
    Map<TopicPartition, Position> positions() throws SQLException {
        Map<TopicPartition, Position> positions = ProjectionPositions.read(database);
        database.commit();
        return positions;
    }

    /** Returns the records at or after the offsets stored in the database. */
    List<ConsumerRecord<byte[], byte[]>> unprojected(List<ConsumerRecord<byte[], byte[]>> records)
            throws SQLException {
        Map<TopicPartition, Position> positions = positions();
        List<ConsumerRecord<byte[], byte[]>> remaining = new ArrayList<>();
        for (ConsumerRecord<byte[], byte[]> record : records) {
            var partition = new TopicPartition(record.topic(), record.partition());
            Position position = positions.get(partition);
            if (position == null || record.offset() >= position.nextOffset()) {
                remaining.add(record);
            }
        }
        return remaining;
    }

    /** Replaces the tables of current state with baselines. */
    void load(Baselines baselines, UnaryOperator<Connection> faults) throws SQLException {
        Map<TopicPartition, Long> positions = new HashMap<>();
        ProjectionPositions.read(database).forEach((of, at) -> positions.put(of, at.nextOffset()));
        var _ = BaselineLoad.run(faults.apply(database), baselines, positions, recordFolder);
    }

    /** Reconnects, as a restarted process would. */
    void reconnect() throws SQLException {
        database.close();
        database = ProjectionDatabase.connect(config);
    }

    /** Returns every row of every table as text. */
    Map<String, List<String>> rows() throws SQLException {
        Map<String, List<String>> all = new TreeMap<>();
        for (Table table : Tables.ALL) {
            all.put(table.name(), query("select t::text from %s t order by 1".formatted(table)));
        }
        all.put("positions", query("select t::text from projection_positions t order by 1"));
        return all;
    }

    /** Runs a query and returns its first column. */
    List<String> query(String sql) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Statement statement = database.createStatement();
                ResultSet found = statement.executeQuery(sql)) {
            while (found.next()) {
                rows.add(found.getString(1));
            }
        }
        database.commit();
        return rows;
    }

    @Override
    public void close() throws SQLException {
        database.close();
    }
}
