package io.cyxcloud.server.roles;

import io.cyxcloud.placement.projection.Projection;
import io.cyxcloud.placement.projection.ProjectionConfig;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.server.metrics.ProjectionMeters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Starts the projection of the log into PostgreSQL. */
public final class ProjectionRole {
    private ProjectionRole() {}

    static AutoCloseable start(CyxConfig config, ProcessContext context) {
        CloseableStack parts = new CloseableStack();
        Projection projection =
                parts.add(
                        Projection.start(
                                projectionConfig(config.projection()),
                                context.history(),
                                reason -> fail(context, reason)));
        ProjectionMeters.watch(parts.add(context.meters()), projection::lagRecords);
        parts.add(context.healthChecks().register(RoleKind.PROJECTION.command(), Optional::empty));
        return parts;
    }

    /** A server goes on without it: S3 needs no tables, and a reset needs the server's brokers. */
    private static void fail(ProcessContext context, String reason) {
        if (context.hasManyRoles()) {
            context.healthChecks()
                    .setWarning(reason + " (it has stopped until that server restarts)", true);
        } else {
            context.roleFailed(reason);
        }
    }

    static void check(CyxConfig.Projection config) {
        if (!config.jdbcUrl().startsWith("jdbc:postgresql:")) {
            throw new OperatorException(
                    "projection.jdbcUrl: expected jdbc:postgresql://HOST:PORT/NAME");
        }
    }

    /** Validates the {@code projection} configuration section and reads its password file. */
    public static ProjectionConfig projectionConfig(CyxConfig.Projection config) {
        check(config);
        String password = "";
        if (!config.passwordFile().isEmpty()) {
            try {
                password = Files.readString(Path.of(config.passwordFile())).strip();
            } catch (IOException e) {
                throw new OperatorException(
                        "projection.passwordFile cannot be read: " + e.getMessage(), e);
            }
        }
        return new ProjectionConfig(config.jdbcUrl(), password, config.accessLogRetention());
    }
}
