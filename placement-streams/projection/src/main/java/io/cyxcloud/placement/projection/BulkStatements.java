package io.cyxcloud.placement.projection;

import io.cyxcloud.placement.projection.core.Column;
import io.cyxcloud.placement.projection.core.Table;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Builds multi-row SQL statements in which each parameter is an array of one column's values.
 * Identifiers come only from {@code Tables}, never from data.
 */
final class BulkStatements {
    private BulkStatements() {}

    /** Returns a statement that deletes the rows that match the given columns. */
    static String delete(Table table, List<Column<?>> columns) {
        return "delete from %s t using %s where %s"
                .formatted(table, unnest(columns), matchCondition(columns));
    }

    /** Returns a statement that inserts rows, or updates the given columns of existing rows. */
    static String upsert(Table table, List<Column<?>> columns) {
        List<Column<?>> nonKeyColumns = nonKeyColumns(table, columns);
        return "insert into %s as t (%s) select %s from %s on conflict (%s) do %s"
                .formatted(
                        table,
                        names(columns),
                        columns.stream()
                                .map(BulkStatements::value)
                                .collect(Collectors.joining(", ")),
                        unnest(columns),
                        names(table.key()),
                        nonKeyColumns.isEmpty()
                                ? "nothing"
                                : "update set "
                                        + nonKeyColumns.stream()
                                                .map(c -> c.name() + " = excluded." + c.name())
                                                .collect(Collectors.joining(", ")));
    }

    /** Returns a statement that updates the given columns of existing rows. */
    static String update(Table table, List<Column<?>> columns) {
        return "update %s t set %s from %s where %s"
                .formatted(
                        table,
                        nonKeyColumns(table, columns).stream()
                                .map(column -> column.name() + " = " + value(column))
                                .collect(Collectors.joining(", ")),
                        unnest(columns),
                        matchCondition(table.key()));
    }

    /** Returns the PostgreSQL element type of a column's array parameter. */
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
        String reference = "s." + column.name();
        return switch (column.type()) {
            case UUID, INTEGER, BIGINT, TEXT, BOOLEAN -> reference;
            case TIME -> "to_timestamp(" + reference + " / 1000.0)";
            case UUIDS -> reference + "::uuid[]";
            case PAIRS -> "jsonb_object(" + reference + "::text[])";
        };
    }

    private static String unnest(List<Column<?>> columns) {
        return "unnest(%s) s (%s)"
                .formatted(
                        IntStream.range(0, columns.size())
                                .mapToObj(i -> "?")
                                .collect(Collectors.joining(", ")),
                        names(columns));
    }

    private static String matchCondition(List<Column<?>> columns) {
        return columns.stream()
                .map(column -> "t." + column.name() + " = " + value(column))
                .collect(Collectors.joining(" and "));
    }

    private static String names(List<Column<?>> columns) {
        return columns.stream().map(Column::name).collect(Collectors.joining(", "));
    }

    private static List<Column<?>> nonKeyColumns(Table table, List<Column<?>> columns) {
        return columns.stream().filter(column -> !table.key().contains(column)).toList();
    }
}
