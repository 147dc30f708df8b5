package io.cyxcloud.placement.projection.core;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The change to one row.
 * @param values the new values by column, excluding the key
 */
public record Change(Kind kind, Map<Column<?>, @Nullable Object> values) {
    /**
 * How the values are applied to the row, which may not exist.
 */
    public enum Kind {
        /**
 * Replaces the entire row.
 */
        PUT,
        /**
 * Sets the given columns, and inserts the row if it does not exist.
 */
        MERGE,
        /**
 * Sets the given columns if the row exists.
 */
        UPDATE,
        /**
 * Deletes the row.
 */
        DELETE
    }

    static final Change DELETED = new Change(Kind.DELETE, Map.of());

    public Change {
        values = Collections.unmodifiableMap(new HashMap<>(values));
    }

    /**
 * Returns the single change that is equivalent to this change followed by {@code later}.
 */
    Change then(Change later) {
        return switch (later.kind) {
            case PUT, DELETE -> later;
            case UPDATE -> kind == Kind.DELETE ? this : with(kind, later);
            case MERGE ->
                    switch (kind) {
                        case PUT, MERGE -> with(kind, later);
                        case DELETE -> new Change(Kind.PUT, later.values);
                        case UPDATE ->
                                throw new IllegalStateException(
                                        "a table's rows must be either updated or merged, not both");
                    };
        };
    }

    private Change with(Kind kept, Change later) {
        Map<Column<?>, @Nullable Object> all = new HashMap<>(values);
        all.putAll(later.values);
        return new Change(kept, all);
    }
}
