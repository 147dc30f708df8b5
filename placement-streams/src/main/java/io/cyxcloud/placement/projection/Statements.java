package io.cyxcloud.placement.projection;

import io.cyxcloud.placement.projection.core.Column;
import io.cyxcloud.placement.projection.core.Table;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Builds multi-row SQL statements in which each parameter is an array of one column's values. Identifiers come only from {@code Tables}, never from data.
 */
final class Statements {
    private Statements() {}

    /**
 * Returns a statement that deletes the rows that match the given columns.
 */
    static String delete(Table table, List<Column<?>> columns) {
        return "delete from %s t using %s where %s".formatted(table, rows(columns), equal(columns));
    }

    /**
 * Returns a statement that inserts rows, or updates the given columns of existing rows.
 */
    static String upsert(Table table, List<Column<?>> columns) {
        List<Column<?>> others = others(table, columns);
        return "insert into %s as t (%s) select %s from %s on conflict (%s) do %s"
                .formatted(
                        table,
                        names(columns),
                        columns.stream().map(Statements::value).collect(Collectors.joining(", ")),
                        rows(columns),
                        names(table.key()),
                        others.isEmpty()
                                ? "nothing"
                                : "update set "
                                        + others.stream()
                                                .map(c -> c.name() + " = excluded." + c.name())
                                                .collect(Collectors.joining(", ")));
    }

    /**
 * Returns a statement that updates the given columns of existing rows.
 */
    static String update(Table table, List<Column<?>> columns) {
        return "update %s t set %s from %s where %s"
                .formatted(
                        table,
                        others(table, columns).stream()
                                .map(column -> column.name() + " = " + value(column))
                                .collect(Collectors.joining(", ")),
                        rows(columns),
                        equal(table.key()));
    }

    /**
 * Returns the PostgreSQL element type of a column's array parameter.
 */
    static String elementType(Column.Type type) {
        return switch (type) {
            case UUID -> "uuid";
            case INTEGER -> "int4";
            case BIGINT, TIME -> "int8";
            case TEXT, UUIDS, PAIRS -> "text";
            case BOOLEAN -> "bool";
        };
    }

    private static String value(Column<?> column) {
        String given = "s." + column.name();
        return switch (column.type()) {
            case UUID, INTEGER, BIGINT, TEXT, BOOLEAN -> given;
            case TIME -> "to_timestamp(" + given + " / 1000.0)";
            case UUIDS -> given + "::uuid[]";
            case PAIRS -> "jsonb_object(" + given + "::text[])";
        };
    }

    private static String rows(List<Column<?>> columns) {
        return "unnest(%s) s (%s)"
                .formatted(
                        IntStream.range(0, columns.size())
                                .mapToObj(i -> "?")
                                .collect(Collectors.joining(", ")),
                        names(columns));
    }

    private static String equal(List<Column<?>> columns) {
        return columns.stream()
                .map(column -> "t." + column.name() + " = " + value(column))
                .collect(Collectors.joining(" and "));
    }

    private static String names(List<Column<?>> columns) {
        return columns.stream().map(Column::name).collect(Collectors.joining(", "));
    }

    private static List<Column<?>> others(Table table, List<Column<?>> columns) {
        return columns.stream().filter(column -> !table.key().contains(column)).toList();
    }
}
