package io.cyxcloud.placement.projection.core;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The change to one row.
 *
 * @param values the new values by column, excluding the key
 */
public record RowChange(Kind kind, Map<Column<?>, @Nullable Object> values) {
    /** How the values are applied to the row, which may not exist. */
    public enum Kind {
        /** Replaces the entire row. */
        PUT,
        /** Sets the given columns, and inserts the row if it does not exist. */
        MERGE,
        /** Sets the given columns if the row exists. */
        UPDATE,
        /** Deletes the row. */
        DELETE
    }

    static final RowChange DELETED = new RowChange(Kind.DELETE, Map.of());

    public RowChange {
        values = Collections.unmodifiableMap(new HashMap<>(values));
    }

    /** Returns the single change that is equivalent to this change followed by {@code later}. */
    RowChange andThen(RowChange later) {
        return switch (later.kind) {
            case PUT, DELETE -> later;
            case UPDATE -> kind == Kind.DELETE ? this : with(kind, later);
            case MERGE ->
                    switch (kind) {
                        case PUT, MERGE -> with(kind, later);
                        case DELETE -> new RowChange(Kind.PUT, later.values);
                        case UPDATE ->
                                throw new IllegalStateException(
                                        "a table's rows must be either updated or merged, not"
                                                + " both");
                    };
        };
    }

    private RowChange with(Kind resultKind, RowChange later) {
        Map<Column<?>, @Nullable Object> all = new HashMap<>(values);
        all.putAll(later.values);
        return new RowChange(resultKind, all);
    }
}
