package io.cyxcloud.placement.projection.core;

import java.util.List;

/**
 * A table of the projection.
 *
 * @param key the primary key columns
 * @param columns all columns, including those of the key
 */
public record Table(String name, List<Column<?>> key, List<Column<?>> columns) {
    public Table {
        key = List.copyOf(key);
        columns = List.copyOf(columns);
        if (key.isEmpty() || !columns.containsAll(key)) {
            throw new IllegalArgumentException(name + " has an invalid primary key: " + key);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
