package io.cyxcloud.placement.projection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.integrity.IntegrityState;
import io.cyxcloud.events.log.Baselines;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.api.NoSuchBucketException;
import io.cyxcloud.placement.api.query.ListedVersion;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.projection.ProjectionPositions.Position;
import io.cyxcloud.placement.projection.core.ProjectedTopics;
import io.cyxcloud.placement.projection.core.Table;
import io.cyxcloud.testkit.Seeds;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Projects a random log into a real PostgreSQL with varying batch boundaries and injected failures.
 */
@Tag("faults") // needs PostgreSQL
class ProjectedTablesTest {
    private static LocalPostgres postgres;
    private static int port;

    private final long seed = Seeds.next();
    private final Random random = new Random(seed);

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        try (ServerSocket free = new ServerSocket(0)) {
            port = free.getLocalPort();
        }
        postgres = LocalPostgresTest.startReady(directory, port);
    }

    @AfterAll
    static void stop() throws IOException {
        postgres.close();
    }

    @Test
    void everyPrefixAndBatchingGivesTheSameTables() throws SQLException {
        // A random log may have no open upload at any of the prefixes.
        Set<String> untested = comparePrefixes();
        for (int i = 0; i < 5 && !untested.isEmpty(); i++) {
            untested.retainAll(comparePrefixes());
        }
        assertThat(untested).as("tables without rows, -Dseed=%d", seed).isEmpty();
    }

    /** Checks a new log, and returns the tables that were empty in every comparison. */
    private Set<String> comparePrefixes() throws SQLException {
        List<ConsumerRecord<byte[], byte[]>> records =
                new RandomLog(random, 1_000).interleaved(random);
        try (TestSchema batched = schema(records)) {
            int done = 0;
            Set<String> empty = new HashSet<>(batched.rows().keySet());
            for (int prefix : new int[] {500, records.size() / 2, records.size()}) {
                batched.fold(records.subList(done, prefix), random, 40);
                done = prefix;
                try (TestSchema singleBatch = schema(records)) {
                    singleBatch.fold(records.subList(0, prefix), UnaryOperator.identity());
                    assertSameRows(batched, singleBatch);
                }
                batched.rows()
                        .forEach((table, rows) -> {
                            if (!rows.isEmpty()) {
                                empty.remove(table);
                            }
                        });
            }
            assertThat(batched.query("select count(distinct day) || ' ' || max(kind) from usage"))
                    .as("lines of the first statement that closed the day")
                    .containsExactly("1 tenant");
            return empty;
        }
    }

    @Test
    void resultIsIndependentOfTopicInterleaving() throws SQLException {
        RandomLog log = new RandomLog(random, 500);
        try (TestSchema one = schema(log.interleaved(random));
                TestSchema other = schema(log.interleaved(random))) {
            one.fold(log.interleaved(random), random, 300);
            other.fold(log.interleaved(random), random, 300);
            assertSameRows(one, other);
        }
    }

    @Test
    void connectionLossAtAnyStepNeitherLosesNorDuplicatesRows() throws SQLException {
        List<ConsumerRecord<byte[], byte[]>> records =
                new RandomLog(random, 300).interleaved(random);
        try (TestSchema reference = schema(records);
                TestSchema faulty = schema(records)) {
            reference.fold(records, UnaryOperator.identity());
            int failures = 0;
            int step = 0;
            List<ConsumerRecord<byte[], byte[]>> remaining = records;
            while (!remaining.isEmpty()) {
                int at = step;
                boolean after = random.nextBoolean();
                try {
                    faulty.fold(
                            remaining.subList(0, Math.min(remaining.size(), 400)),
                            connection -> FailingConnection.at(at, after, connection));
                } catch (SQLException e) {
                    assertThat(ProjectionDatabase.isTransient(e)).as(e.toString()).isTrue();
                    failures++;
                    faulty.reconnect();
                }
                int before = remaining.size();
                remaining = faulty.unprojected(records);
                // Fail each batch at each of its steps.
                step = remaining.size() < before ? 0 : step + 1;
            }
            assertThat(failures).isGreaterThan(20);
            assertSameRows(faulty, reference);
        }
    }

    /**
     * Returns a random log in which the bucket still exists at the end, because a deleted bucket
     * cannot be listed.
     */
    private RandomLog logWithBucket() {
        RandomLog log = new RandomLog(random, 3_000);
        try {
            log.metadata.versions(new VersionsQuery(Given.BUCKET, "", "", "", null, 1));
            return log;
        } catch (NoSuchBucketException e) {
            return logWithBucket();
        }
    }

    @Test
    void objectsTableMatchesMetadataListing() throws SQLException {
        RandomLog log = logWithBucket();
        List<ConsumerRecord<byte[], byte[]>> records = log.interleaved(random);
        try (TestSchema tables = schema(records)) {
            tables.fold(records, random, 1_000);
            List<ListedVersion> listed =
                    log.metadata
                            .versions(new VersionsQuery(Given.BUCKET, "", "", "", null, 1_000))
                            .entries();
            assertThat(
                            tables.query(
                                    "select concat_ws(' ', key, version_id, delete_marker, etag)"
                                            + " from objects order by key, sequence desc"))
                    .as("-Dseed=%d", seed)
                    .containsExactlyElementsOf(
                            listed.stream().map(ProjectedTablesTest::describe).toList());
            assertThat(tables.query("select key || etag from current_objects order by key"))
                    .as("-Dseed=%d", seed)
                    .containsExactlyElementsOf(
                            listed.stream()
                                    .filter(version -> version.latest() && !version.deleteMarker())
                                    .map(version -> version.key() + version.etag())
                                    .toList());
        }
    }

    @Test
    void baselinesAndTheLaterRecordsGiveTheSameState() throws SQLException {
        List<ConsumerRecord<byte[], byte[]>> records =
                new RandomLog(random, 500).interleaved(random);
        try (TestSchema reference = schema(records);
                TestSchema tables = schema(records)) {
            reference.fold(records, UnaryOperator.identity());
            tables.fold(records.subList(0, 500), UnaryOperator.identity());
            for (int round = 0; round < 2; round++) {
                Baselines baselines = new RandomBaselines(records, random).baselines();
                Map<String, List<String>> before = tables.rows();
                int step = 1 + random.nextInt(2);
                assertThatThrownBy(() ->
                                tables.load(baselines, to -> FailingConnection.at(step, false, to)))
                        .isInstanceOf(SQLException.class);
                tables.reconnect();
                assertThat(tables.rows()).as("after a failure, -Dseed=%d", seed).isEqualTo(before);

                tables.load(baselines, UnaryOperator.identity());
                tables.fold(tables.unprojected(records), random, 1_000);
                assertSameState(tables, reference);
            }
        }
    }

    private void assertSameState(TestSchema one, TestSchema other) throws SQLException {
        for (Table table : ProjectedTopics.STATE_TABLES) {
            String rows = "select t::text from %s t order by 1".formatted(table);
            assertThat(one.query(rows))
                    .as("%s, -Dseed=%d", table, seed)
                    .isEqualTo(other.query(rows));
        }
    }

    @Test
    void onlyAReconciliationOfTheirOwnLogEmptiesTheTables() throws SQLException {
        List<ConsumerRecord<byte[], byte[]>> records =
                new RandomLog(random, 300).interleaved(random);
        try (TestSchema tables = schema(records)) {
            tables.fold(records, UnaryOperator.identity());
            Map<String, List<String>> before = tables.rows();
            Map<TopicPartition, Position> log = tables.positions();

            log.replaceAll((_, _) -> new Position("id", 0, 0));
            assertThat(tables.resume(log).values()).allMatch(offset -> offset > 0);
            log.replaceAll((_, _) -> new Position("of another log", 1, 0));
            assertThatThrownBy(() -> tables.resume(log)).hasMessageContaining("projection --reset");
            assertThat(tables.rows()).isEqualTo(before);

            String derived = Topics.OBJECT_EVENTS.name();
            log.replaceAll(
                    (of, _) -> new Position(of.topic().equals(derived) ? "new" : "id", 1, 0));
            assertThat(tables.resume(log).values()).containsOnly(0L);
            assertThat(tables.query("select key from objects")).isEmpty();
            assertThat(tables.positions()).isEqualTo(log);

            tables.fold(records, UnaryOperator.identity());
            assertThat(tables.resume(log).values()).as("only once").allMatch(offset -> offset > 0);
        }
    }

    @Test
    void theLagOfTablesFromBeforeALossIsAnError() {
        List<Position> old = List.of(new Position("id", 0, 7));
        ProjectionLag.requireComparable(old, IntegrityState.INITIAL);
        IntegrityState diverged = new IntegrityState(0, false, "a lost tail");
        assertThatThrownBy(() -> ProjectionLag.requireComparable(old, diverged))
                .hasMessageContaining("cyxcloud recover");
        IntegrityState recovered = new IntegrityState(1, false, null);
        assertThatThrownBy(() -> ProjectionLag.requireComparable(old, recovered))
                .hasMessageContaining("projection --reset");
    }

    @Test
    void resetRestartsProjection() throws SQLException {
        List<ConsumerRecord<byte[], byte[]>> records =
                new RandomLog(random, 300).interleaved(random);
        try (TestSchema tables = schema(records)) {
            tables.fold(records.subList(0, 500), random, 100);
            Projection.reset(tables.config);
            assertThat(tables.rows())
                    .allSatisfy((table, rows) -> assertThat(rows).as(table).isEmpty());
            assertThatThrownBy(() -> tables.fold(records.subList(500, 600), random, 100))
                    .as("a projection that was already running")
                    .isInstanceOf(PositionConflictException.class);
            tables.reconnect();
            tables.begin(records);
            tables.fold(records, random, 100);
            assertThat(tables.rows()).containsKey("objects");
        }
    }

    @Test
    void purgesOldAccessLogRows() throws SQLException {
        List<ConsumerRecord<byte[], byte[]>> records =
                new RandomLog(random, 1_000).interleaved(random);
        try (TestSchema tables = schema(records)) {
            tables.fold(records, random, 1_000);
            String middle =
                    "select (extract(epoch from percentile_disc(0.5) within group (order by at))"
                            + " * 1000)::bigint from access_log";
            long beforeMs = Long.parseLong(tables.query(middle).getFirst());
            int later = tables.query(since(beforeMs)).size();
            try (Connection database = ProjectionDatabase.connect(tables.config)) {
                ProjectionDatabase.deleteAccessLogBefore(database, beforeMs);
            }
            assertThat(later).as("-Dseed=%d", seed).isPositive();
            assertThat(tables.query("select request_id from access_log")).hasSize(later);
            assertThat(tables.query(since(beforeMs))).hasSize(later);
        }
    }

    @Test
    void bucketSizesAddVersionsAnnotationsPartsAndSharedSizes() throws SQLException {
        try (TestSchema schema = new TestSchema(LocalPostgres.jdbcUrl(port))) {
            var _ =
                    schema.query(
                            """
                            with b as (insert into buckets (bucket_id, name) values (md5('b')::uuid, 'b')),
                            s as (insert into shared_sizes values (md5('b')::uuid, 0, 2, 1000)),
                            u as (insert into uploads (upload_id, bucket_id) values (md5('u')::uuid, md5('b')::uuid)),
                            p as (insert into upload_parts (upload_id, part_number, size_bytes)
                                values (md5('u')::uuid, 1, 100))
                            insert into objects (object_id, sequence, bucket_id, key, version_id, delete_marker,
                                size_bytes, annotation_bytes)
                            select md5(id)::uuid, 0, md5(id)::uuid, 'k', 'null', false, 10, 1
                            from (values ('b'), ('retained')) ids (id)
                            returning key
                            """);
            assertThat(schema.query("select object_count || ' ' || size_bytes from bucket_sizes"))
                    .containsExactly("3 1111");
            assertThat(schema.query("select annotation_bytes from current_objects"))
                    .containsExactly("1", "1");
        }
    }

    /**
     * Each chunk has its only shard in one datacenter, and only three of them hold committed data.
     */
    @Test
    void exampleQueriesCountOnlyCommittedChunks() throws SQLException, IOException {
        try (TestSchema schema = new TestSchema(LocalPostgres.jdbcUrl(port))) {
            var _ =
                    schema.query(
                            """
                            with written (stream, chunk_index, health) as (values
                                ('object', 0, 'complete'), ('object', 1, 'below quorum'), ('part', 0, 'complete'),
                                ('failed', 0, 'complete'), ('failed', 1, 'writing'), ('failed', 2, 'lost'),
                                ('failed', 3, null), ('object', 262144, 'writing'), ('object', 262145, null),
                                ('object', 524288, 'released')),
                            n as (insert into disks (disk, datacenter, health) values ('n', 'dc', 'healthy')),
                            c as (insert into chunks (stream_id, chunk_index, health, data_shards, parity_shards)
                                select md5(stream)::uuid, chunk_index, health, 1, 0 from written),
                            s as (insert into shards (stream_id, chunk_index, shard_index, disk)
                                select md5(stream)::uuid, chunk_index, 0, 'n' from written),
                            b as (insert into buckets (bucket_id, name) values (md5('b')::uuid, 'b')),
                            p as (insert into upload_parts (upload_id, part_number, streams)
                                values (md5('u')::uuid, 1, array[md5('part')::uuid]))
                            insert into objects
                                (object_id, sequence, bucket_id, key, version_id, delete_marker, size_bytes, streams)
                            select md5(key)::uuid, 0, md5('b')::uuid, key, 'null', false, 1, array[md5('object')::uuid]
                            from (values ('original'), ('copy')) keys (key)
                            returning key
                            """);
            assertThat(schema.query(example("health || ' ' || chunks", "-- Redundancy")))
                    .containsExactlyInAnyOrder("complete 2", "below quorum 1");
            assertThat(schema.query(example("chunks_lost_with_it", "-- Datacenters")))
                    .containsExactly("3");
            assertThat(schema.query(example("count(*)", "-- Object locations")))
                    .containsExactly("4");
        }
    }

    /** Returns a query that selects from the example whose comment starts with the title. */
    private static String example(String select, String title) throws IOException {
        String all = Files.readString(Path.of("../../infra/dist/deploy/analytics/queries.sql"));
        int start = all.indexOf(title);
        return "select %s from (%s) example"
                .formatted(select, all.substring(start, all.indexOf(";\n", start)));
    }

    private static String since(long timeMs) {
        return "select request_id from access_log where at >= to_timestamp(%d / 1000.0)"
                .formatted(timeMs);
    }

    private void assertSameRows(TestSchema one, TestSchema other) throws SQLException {
        Map<String, List<String>> expected = other.rows();
        one.rows()
                .forEach((table, rows) ->
                        assertThat(rows)
                                .as("%s, -Dseed=%d", table, seed)
                                .isEqualTo(expected.get(table)));
    }

    private static String describe(ListedVersion version) {
        return String.join(
                        " ",
                        version.key(),
                        version.name().text(),
                        version.deleteMarker() ? "t" : "f",
                        version.etag())
                .strip();
    }

    private static TestSchema schema(List<ConsumerRecord<byte[], byte[]>> records)
            throws SQLException {
        TestSchema schema = new TestSchema(LocalPostgres.jdbcUrl(port));
        schema.begin(records);
        return schema;
    }
}
