package io.cyxcloud.placement.projection;

import java.sql.SQLException;

/**
 * Thrown when the offsets in the database differ from those that this process last wrote. The
 * caller must reload them.
 */
final class PositionConflictException extends SQLException {
    private static final long serialVersionUID = 1L;

    PositionConflictException() {
        super("another process has written to the projection, or it was reset", "40001");
    }
}
