package io.cyxcloud.cli.dev;

import io.cyxcloud.placement.projection.LocalPostgres;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.process.ProcessProgress;
import io.cyxcloud.server.process.StartupWatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Starts the PostgreSQL server for a development cluster's projection. */
public final class DevDatabase {
    private DevDatabase() {}

    /** Returns the JDBC URL of the server on the given port. */
    public static String jdbcUrl(int port) {
        return LocalPostgres.jdbcUrl(port);
    }

    /** Returns the psql command that connects to the server. */
    static String psql(int port) {
        return "psql -h 127.0.0.1 -p " + port + " -U postgres";
    }

    /**
     * Starts the server, keeping any existing data, and waits until it accepts connections.
     *
     * @throws OperatorException if PostgreSQL is not installed, exits or stalls
     */
    public static LocalPostgres start(Path directory, int port, StartupWatch startup)
            throws IOException, InterruptedException {
        LocalPostgres postgres;
        try {
            postgres = LocalPostgres.start(directory, port);
        } catch (IOException e) {
            throw failure(e, "");
        }
        try {
            startup.await(() -> pending(postgres, directory));
            return postgres;
        } catch (RuntimeException | InterruptedException e) {
            postgres.close();
            throw e;
        }
    }

    private static Optional<String> pending(LocalPostgres postgres, Path directory) {
        try {
            if (postgres.isReady()) {
                return Optional.empty();
            }
        } catch (IOException e) {
            throw failure(
                    e,
                    " If another PostgreSQL version created %s, delete it; the tables are rebuilt from the log."
                            .formatted(directory));
        }
        return Optional.of(
                postgres.processes()
                        .map(ProcessProgress::describe)
                        .distinct()
                        .reduce("PostgreSQL is starting", (text, work) -> text + ", " + work));
    }

    private static OperatorException failure(IOException cause, String advice) {
        return new OperatorException(
                cause.getMessage()
                        + advice
                        + " To use an existing database, set projection.jdbcUrl.",
                cause);
    }
}
