package io.cyxcloud.placement.projection;

import io.cyxcloud.events.integrity.IntegrityState;
import io.cyxcloud.events.log.IntegrityView;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.RestartBackoff;
import io.cyxcloud.events.thread.BackgroundThread;
import io.cyxcloud.placement.projection.ProjectionPositions.Position;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Projects the event log into PostgreSQL tables. Each batch of records is written in one
 * transaction together with its offsets, so no crash causes a record to be skipped or applied
 * twice.
 *
 * <p>One thread reads, folds and writes. It retries unavailable brokers and databases with
 * exponential backoff of up to ten seconds. An unreadable record stops the projection, and so does
 * a gap in the log that no baseline replaces.
 *
 * <p>A log that has lost records reuses their offsets, so a position cannot reveal the loss. The
 * projection therefore pauses while the log is not intact, and rebuilds the tables after a
 * reconciliation.
 */
public final class Projection implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Projection.class);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
    private static final Duration PROGRESS_LOG_INTERVAL = Duration.ofSeconds(10);
    private static final Duration ACCESS_LOG_PURGE_INTERVAL = Duration.ofMinutes(1);
    private static final Duration STOP_MAX = Duration.ofSeconds(10);
    private static final long UNKNOWN = -1;

    private final ProjectionConfig config;
    private final KafkaAccess kafka;
    private final Consumer<String> onFailure;
    private final RestartBackoff backoff = new RestartBackoff("the projection");
    private final BackgroundThread thread = new BackgroundThread("projection");
    private volatile long lagRecords = UNKNOWN;

    /**
     * Starts a projection on its own thread.
     *
     * @param onFailure receives the reason if the projection stops because of a permanent error
     */
    public static Projection start(
            ProjectionConfig config, KafkaAccess kafka, Consumer<String> onFailure) {
        Projection projection = new Projection(config, kafka, onFailure);
        projection.thread.wakeWith(projection.backoff::close);
        projection.thread.start(projection::run);
        return projection;
    }

    private Projection(ProjectionConfig config, KafkaAccess kafka, Consumer<String> onFailure) {
        this.config = config;
        this.kafka = kafka;
        this.onFailure = onFailure;
    }

    /**
     * Truncates the tables. A running projection, in any process, then starts again from the
     * beginning of the log.
     *
     * @throws ProjectionException if the database operation fails
     */
    public static void reset(ProjectionConfig config) {
        try {
            ProjectionDatabase.migrate(config);
            try (Connection database = ProjectionDatabase.connect(config)) {
                ProjectionDatabase.truncate(database);
            }
        } catch (SQLException e) {
            throw new ProjectionException(config + ": " + e.getMessage(), e);
        }
    }

    /**
     * Returns the number of log records not yet projected. The result is empty while the log or the
     * database is unavailable, while the log is not intact, and while another process holds the
     * writer lock.
     */
    public OptionalLong lagRecords() {
        long known = lagRecords;
        return known == UNKNOWN ? OptionalLong.empty() : OptionalLong.of(known);
    }

    @Override
    public void close() {
        if (!thread.interrupt(STOP_MAX)) {
            LOG.warn("PostgreSQL projection did not stop within the shutdown timeout");
        }
    }

    private void run() {
        while (!thread.isStopping()) {
            try {
                ProjectionDatabase.migrate(config);
                try (Connection database = ProjectionDatabase.connect(config);
                        IntegrityView integrity = new IntegrityView(kafka, _ -> {});
                        ProjectionLogReader log = new ProjectionLogReader(kafka)) {
                    awaitWriterLock(database);
                    follow(database, log, integrity);
                }
            } catch (InterruptedException e) {
                LOG.debug("closing", e);
            } catch (SQLException e) {
                if (!ProjectionDatabase.isTransient(e)) {
                    fail(config + ": " + e.getMessage(), e);
                    return;
                }
                backOff(e);
            } catch (KafkaException e) {
                backOff(e);
            } catch (RuntimeException e) {
                fail(e.getMessage(), e);
                return;
            }
        }
    }

    private void backOff(Exception failure) {
        lagRecords = UNKNOWN;
        if (!thread.isStopping()) {
            backoff.backoff(failure);
        }
    }

    private void fail(@Nullable String reason, Exception failure) {
        lagRecords = UNKNOWN;
        LOG.error("the projection stopped because of a permanent error", failure);
        onFailure.accept("projection: " + reason);
    }

    private void awaitWriterLock(Connection database) throws SQLException, InterruptedException {
        if (ProjectionDatabase.tryAcquireWriterLock(database)) {
            return;
        }
        LOG.info("another process is writing to {}; waiting for the writer lock", config);
        while (thread.pause(RETRY_INTERVAL)) {
            if (ProjectionDatabase.tryAcquireWriterLock(database)) {
                return;
            }
        }
    }

    private IntegrityState awaitIntact(IntegrityView integrity) throws InterruptedException {
        IntegrityState state = integrity.state();
        if (!state.isIntact()) {
            LOG.warn("{} may be wrong, and is rebuilt after 'cyxcloud recover' has run", config);
        }
        while (!state.isIntact()) {
            Thread.sleep(RETRY_INTERVAL);
            state = integrity.state();
        }
        return state;
    }

    /** Returns when the projection is closed, or the log's integrity or partitions change. */
    private void follow(Connection database, ProjectionLogReader log, IntegrityView integrity)
            throws SQLException, InterruptedException {
        IntegrityState intact = awaitIntact(integrity);
        Map<TopicPartition, Position> initialPositions = log.initialPositions(intact.generation());
        log.seek(
                log.skipExpired(database, positions(database, initialPositions)),
                System.currentTimeMillis() - config.accessLogRetention().toMillis());
        long lastLoggedNs = System.nanoTime();
        long lastPurgeNs = lastLoggedNs - ACCESS_LOG_PURGE_INTERVAL.toNanos();
        boolean caughtUp = false;
        while (!thread.isStopping() && integrity.state().equals(intact) && !log.hasGrown()) {
            if (System.nanoTime() - lastPurgeNs >= ACCESS_LOG_PURGE_INTERVAL.toNanos()) {
                lastPurgeNs = System.nanoTime();
                ProjectionDatabase.deleteAccessLogBefore(
                        database,
                        System.currentTimeMillis() - config.accessLogRetention().toMillis());
            }
            ProjectionBatch batch = log.read();
            if (!batch.steps().isEmpty()) {
                batch.write(database);
            }
            long lag = log.lag();
            lagRecords = lag;
            if (!caughtUp && lag == 0) {
                caughtUp = true;
                LOG.info("{} has caught up with the log", config);
            } else if (!caughtUp
                    && System.nanoTime() - lastLoggedNs > PROGRESS_LOG_INTERVAL.toNanos()) {
                lastLoggedNs = System.nanoTime();
                LOG.info("{} is {} records behind the log", config, lag);
            }
        }
        lagRecords = UNKNOWN;
    }

    /**
     * Returns the offset at which each partition resumes, and registers partitions that the
     * database does not know yet. Empties the tables first if their log has been reconciled.
     */
    static Map<TopicPartition, Long> positions(
            Connection database, Map<TopicPartition, Position> initialPositions)
            throws SQLException {
        Map<TopicPartition, Position> known = ProjectionPositions.read(database);
        if (isReconciled(known, initialPositions)) {
            LOG.warn("the log was recovered after a loss; rebuilding the tables");
            ProjectionDatabase.truncate(database);
            known.clear();
        }
        Map<TopicPartition, Position> unknown = new HashMap<>(initialPositions);
        unknown.keySet().removeAll(known.keySet());
        ProjectionPositions.add(database, unknown);
        database.commit();
        Map<TopicPartition, Long> next = new HashMap<>();
        initialPositions.forEach((partition, beginning) -> {
            Position position = known.getOrDefault(partition, beginning);
            if (!position.topicId().equals(beginning.topicId())) {
                throw new ProjectionException(
                        partition.topic()
                                + " has a different topic id than the topic that the tables were"
                                + " built from. If this is the correct log, run 'cyxcloud"
                                + " projection --reset' to rebuild the tables",
                        null);
            }
            next.put(partition, position.nextOffset());
        });
        return next;
    }

    /** A reconciliation keeps the source topics, whereas another log shares no topic id. */
    private static boolean isReconciled(
            Map<TopicPartition, Position> known, Map<TopicPartition, Position> current) {
        return current.entrySet().stream()
                .anyMatch(entry -> {
                    Position stored = known.get(entry.getKey());
                    return stored != null
                            && stored.topicId().equals(entry.getValue().topicId())
                            && stored.generation() < entry.getValue().generation();
                });
    }
}
