package io.cyxcloud.placement.projection;

import io.cyxcloud.events.log.FaultPauses;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.placement.projection.Positions.Position;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Projects the event log into PostgreSQL tables. Each batch of records is written in one transaction together with its offsets, so no crash causes a record to be skipped or applied twice.
 * 
 * <p>One thread reads, folds and writes. It retries unavailable brokers and databases with exponential backoff of up to ten seconds. An unreadable record or a gap in the log stops the projection.
 */
public final class Projection implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Projection.class);
    private static final Duration TURN_PAUSE = Duration.ofSeconds(1);
    private static final Duration SAID_EVERY = Duration.ofSeconds(10);
    private static final Duration FORGETS_EVERY = Duration.ofMinutes(1);
    private static final Duration STOP_MAX = Duration.ofSeconds(10);
    private static final long UNKNOWN = -1;

    private final ProjectionConfig config;
    private final KafkaAccess kafka;
    private final Consumer<String> ended;
    private final FaultPauses pauses = new FaultPauses("the projection");
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Thread thread;
    private volatile long behindCount = UNKNOWN;

    /**
 * Starts a projection on its own thread.
 * @param ended receives the reason if the projection stops because of a permanent error
 */
    public static Projection start(
            ProjectionConfig config, KafkaAccess kafka, Consumer<String> ended) {
        Projection projection = new Projection(config, kafka, ended);
        projection.thread.start();
        return projection;
    }

    private Projection(ProjectionConfig config, KafkaAccess kafka, Consumer<String> ended) {
        this.config = config;
        this.kafka = kafka;
        this.ended = ended;
        this.thread = Thread.ofPlatform().name("projection").unstarted(this::run);
    }

    /**
 * Truncates the tables. A running projection, in any process, then starts again from the beginning of the log.
 * @throws ProjectionException if the database operation fails
 */
    public static void reset(ProjectionConfig config) {
        try {
            Database.migrate(config);
            try (Connection database = Database.connect(config)) {
                Database.empty(database);
            }
        } catch (SQLException e) {
            throw new ProjectionException(config + ": " + e.getMessage(), e);
        }
    }

    /**
 * Returns the number of log records not yet projected. The result is empty while the log or the database is unavailable, and while another process holds the writer lock.
 */
    public OptionalLong behindCount() {
        long known = behindCount;
        return known == UNKNOWN ? OptionalLong.empty() : OptionalLong.of(known);
    }

    @Override
    public void close() {
        closing.countDown();
        pauses.close();
        thread.interrupt();
        try {
            if (!thread.join(STOP_MAX)) {
                LOG.warn("PostgreSQL projection did not stop within the shutdown timeout");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isClosing() {
        return closing.getCount() == 0;
    }

    private void run() {
        while (!isClosing()) {
            try {
                Database.migrate(config);
                try (Connection database = Database.connect(config);
                        LogReader log = new LogReader(kafka)) {
                    awaitTurn(database);
                    follow(database, log);
                }
            } catch (InterruptedException e) {
                LOG.debug("closing", e);
            } catch (SQLException e) {
                if (!Database.mayPass(e)) {
                    end(config + ": " + e.getMessage(), e);
                    return;
                }
                pause(e);
            } catch (KafkaException e) {
                pause(e);
            } catch (RuntimeException e) {
                end(e.getMessage(), e);
                return;
            }
        }
    }

    private void pause(Exception fault) {
        behindCount = UNKNOWN;
        if (!isClosing()) {
            pauses.pause(fault);
        }
    }

    private void end(@Nullable String why, Exception fault) {
        behindCount = UNKNOWN;
        LOG.error("the projection stopped because of a permanent error", fault);
        ended.accept("projection: " + why);
    }

    private void awaitTurn(Connection database) throws SQLException, InterruptedException {
        if (Database.takeTurn(database)) {
            return;
        }
        LOG.info("another process is writing to {}; waiting for the writer lock", config);
        while (!closing.await(TURN_PAUSE.toMillis(), TimeUnit.MILLISECONDS)) {
            if (Database.takeTurn(database)) {
                return;
            }
        }
    }

    private void follow(Connection database, LogReader log)
            throws SQLException, InterruptedException {
        log.seek(positions(database, log.beginnings()));
        long saidNs = System.nanoTime();
        long forgotNs = saidNs - FORGETS_EVERY.toNanos();
        boolean level = false;
        while (!isClosing()) {
            if (System.nanoTime() - forgotNs >= FORGETS_EVERY.toNanos()) {
                forgotNs = System.nanoTime();
                Database.forgetRequests(
                        database, System.currentTimeMillis() - config.accessLogKept().toMillis());
            }
            Batch batch = log.read();
            if (!batch.steps().isEmpty()) {
                batch.write(database);
            }
            long behind = log.behind();
            behindCount = behind;
            if (!level && behind == 0) {
                level = true;
                LOG.info("{} has caught up with the log", config);
            } else if (!level && System.nanoTime() - saidNs > SAID_EVERY.toNanos()) {
                saidNs = System.nanoTime();
                LOG.info("{} is {} records behind the log", config, behind);
            }
        }
    }

    /**
 * Returns the offset at which each partition resumes, and registers partitions that the database does not know yet.
 */
    private static Map<TopicPartition, Long> positions(
            Connection database, Map<TopicPartition, Position> beginnings) throws SQLException {
        Map<TopicPartition, Position> known = Positions.read(database);
        Map<TopicPartition, Position> unknown = new HashMap<>(beginnings);
        unknown.keySet().removeAll(known.keySet());
        Positions.add(database, unknown);
        database.commit();
        Map<TopicPartition, Long> next = new HashMap<>();
        beginnings.forEach((partition, beginning) -> {
            Position position = known.getOrDefault(partition, beginning);
            if (!position.topicId().equals(beginning.topicId())) {
                throw new ProjectionException(
                        partition.topic() + " has a different topic id than the topic that the tables were built from. If this is the correct log, run 'cyxcloud projection reset' to rebuild the tables",
                        null);
            }
            next.put(partition, position.nextOffset());
        });
        return next;
    }
}
