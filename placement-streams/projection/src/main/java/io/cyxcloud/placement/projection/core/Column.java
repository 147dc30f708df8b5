package io.cyxcloud.placement.projection.core;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A table column whose Java value type is {@code T}. */
public record Column<T>(String name, Type type) {
    /** The column's database type. */
    public enum Type {
        UUID,
        INTEGER,
        BIGINT,
        TEXT,
        BOOLEAN,
        /** A {@code timestamptz}, given in Unix ms. */
        TIME,
        /** {@code uuid[]}. */
        UUIDS,
        /** A {@code jsonb} object of strings. */
        PAIRS
    }

    /** A column and its value in one row. */
    public record Cell(Column<?> column, @Nullable Object value) {}

    public Cell is(@Nullable T value) {
        return new Cell(this, value);
    }

    static Column<UUID> uuid(String name) {
        return new Column<>(name, Type.UUID);
    }

    static Column<Integer> integer(String name) {
        return new Column<>(name, Type.INTEGER);
    }

    static Column<Long> bigint(String name) {
        return new Column<>(name, Type.BIGINT);
    }

    static Column<String> text(String name) {
        return new Column<>(name, Type.TEXT);
    }

    static Column<Boolean> bool(String name) {
        return new Column<>(name, Type.BOOLEAN);
    }

    static Column<Long> time(String name) {
        return new Column<>(name, Type.TIME);
    }

    static Column<List<UUID>> uuids(String name) {
        return new Column<>(name, Type.UUIDS);
    }

    static Column<Map<String, String>> pairs(String name) {
        return new Column<>(name, Type.PAIRS);
    }
}
