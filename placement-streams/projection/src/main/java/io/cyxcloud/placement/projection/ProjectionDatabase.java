package io.cyxcloud.placement.projection;

import io.cyxcloud.placement.projection.core.Table;
import io.cyxcloud.placement.projection.core.Tables;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTransientException;
import java.sql.Statement;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.FlywayException;
import org.flywaydb.core.api.exception.FlywayValidateException;

/** Connects to, migrates and maintains the PostgreSQL database of the projection. */
final class ProjectionDatabase {
    /**
     * A dedicated Flyway history table, because the schema may contain other applications' tables
     * and migrations.
     */
    private static final String MIGRATION_TABLE = "projection_migrations";

    private static final String MIGRATIONS =
            "classpath:io/cyxcloud/placement/projection/migrations";

    /** The SQLSTATE classes (first two characters) of transient errors. */
    // I/O error
    private static final Set<String> TRANSIENT_SQLSTATE_CLASSES =
            Set.of(
                    "08", // connection exception
                    "40", // transaction rollback
                    "53", // insufficient memory, disk or connections
                    "55", // lock not available
                    "57", // server shutting down or starting
                    "58");

    /** Lets the server detect a dead client within a minute. */
    private static final String KEEPALIVE =
            "set tcp_keepalives_idle = 30; set tcp_keepalives_interval = 10;"
                    + " set tcp_keepalives_count = 3";

    private ProjectionDatabase() {}

    /** Opens a connection with auto-commit disabled. */
    static Connection connect(ProjectionConfig config) throws SQLException {
        Properties properties = new Properties(); // Parameters in the URL override these.
        properties.setProperty("ApplicationName", "cyxcloud projection");
        properties.setProperty("connectTimeout", "10"); // seconds
        properties.setProperty("socketTimeout", "120"); // seconds
        properties.setProperty("tcpKeepAlive", "true");
        if (!config.password().isEmpty()) {
            properties.setProperty("password", config.password());
        }
        Connection connection = DriverManager.getConnection(config.jdbcUrl(), properties);
        try {
            try (Statement statement = connection.createStatement()) {
                statement.execute(KEEPALIVE);
            }
            connection.setAutoCommit(false);
            return connection;
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    /** Creates the tables or migrates them to the current schema. */
    static void migrate(ProjectionConfig config) throws SQLException {
        try {
            Flyway.configure()
                    .dataSource(
                            config.jdbcUrl(),
                            null,
                            config.password().isEmpty() ? null : config.password())
                    .locations(MIGRATIONS)
                    .table(MIGRATION_TABLE)
                    .baselineOnMigrate(true) // The schema may contain unrelated tables.
                    .baselineVersion("0")
                    .load()
                    .migrate();
        } catch (FlywayValidateException e) {
            throw new ProjectionException(
                    "another version of CyxCloud created the tables, in a different format. No data"
                            + " was changed. Point projection.jdbcUrl at an empty database or schema,"
                            + " where the tables are rebuilt from the log",
                    e);
        } catch (FlywayException e) {
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                if (cause instanceof SQLException failure) {
                    throw failure;
                }
            }
            throw new ProjectionException(
                    "cannot create or migrate the tables: " + e.getMessage(), e);
        }
    }

    /**
     * Tries to make this connection the only writer until it closes, and returns whether it
     * succeeded. The lock only keeps several processes from wasting each other's work; correctness
     * does not depend on it.
     */
    static boolean tryAcquireWriterLock(Connection database) throws SQLException {
        try (Statement statement = database.createStatement();
                ResultSet result =
                        statement.executeQuery(
                                "select pg_try_advisory_lock(hashtext(current_schema() ||"
                                        + " '.projection_positions'))")) {
            result.next();
            boolean acquired = result.getBoolean(1);
            database.commit();
            return acquired;
        }
    }

    /**
     * Truncates all tables. A running projection then starts again from the beginning of the log.
     */
    static void truncate(Connection database) throws SQLException {
        try (Statement statement = database.createStatement()) {
            statement.execute(
                    "truncate projection_positions, "
                            + Tables.ALL.stream()
                                    .map(Table::name)
                                    .collect(Collectors.joining(", ")));
            database.commit();
        }
    }

    /** Deletes access log rows older than {@code beforeMs}. Nothing else removes them. */
    static void deleteAccessLogBefore(Connection database, long beforeMs) throws SQLException {
        try (PreparedStatement statement =
                database.prepareStatement(
                        "delete from access_log where at < to_timestamp(?::bigint / 1000.0)")) {
            statement.setLong(1, beforeMs);
            statement.executeUpdate();
            database.commit();
        }
    }

    /** Returns whether a retry may succeed. */
    static boolean isTransient(SQLException failure) {
        String state = failure.getSQLState();
        return failure instanceof SQLTransientException
                || failure instanceof SQLRecoverableException
                || state == null
                || TRANSIENT_SQLSTATE_CLASSES.contains(
                        state.substring(0, Math.min(2, state.length())));
    }
}
