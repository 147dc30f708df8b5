package io.cyxcloud.placement.projection;

import java.time.Duration;

/**
 * The database settings of the projection.
 *
 * @param jdbcUrl the PostgreSQL URL; tables are created in the connection's schema. Without the
 *     parameter {@code user}, the database user is the operating system user.
 * @param password the password, or empty for none
 * @param accessLogRetention how long access log rows are retained
 */
public record ProjectionConfig(String jdbcUrl, String password, Duration accessLogRetention) {
    @Override
    public String toString() {
        return jdbcUrl.replaceAll("\\?.*", ""); // The query string may contain a password.
    }
}
