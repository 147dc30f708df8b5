package io.cyxcloud.placement.projection;

import io.cyxcloud.placement.projection.core.Column;
import io.cyxcloud.placement.projection.core.Column.Cell;
import io.cyxcloud.placement.projection.core.RowChange;
import io.cyxcloud.placement.projection.core.RowChanges;
import io.cyxcloud.placement.projection.core.Table;
import io.cyxcloud.placement.projection.core.TableChanges;
import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes the row changes of a batch with a few statements per table, regardless of the number of
 * rows.
 */
final class RowChangeWriter {
    /** The kinds of statement, in execution order. */
    private enum Write {
        CLEAR,
        DELETE,
        UPSERT,
        UPDATE
    }

    /**
     * Identifies the rows that one statement can write. Row values follow the order of {@code
     * columns}.
     */
    private record StatementShape(Write write, List<Column<?>> columns) {}

    private RowChangeWriter() {}

    /** Writes the changes in the connection's current transaction. */
    static void write(Connection database, RowChanges changes) throws SQLException {
        for (TableChanges table : changes.tables()) {
            Map<StatementShape, List<@Nullable Object[]>> rowsByShape = groupByShape(table);
            for (Write write : Write.values()) {
                for (Map.Entry<StatementShape, List<@Nullable Object[]>> rows :
                        rowsByShape.entrySet()) {
                    if (rows.getKey().write == write) {
                        execute(database, table.table(), rows.getKey(), rows.getValue());
                    }
                }
            }
        }
    }

    private static Map<StatementShape, List<@Nullable Object[]>> groupByShape(
            TableChanges changes) {
        Map<StatementShape, List<@Nullable Object[]>> rowsByShape = new LinkedHashMap<>();
        for (List<Cell> cells : changes.bulkDeletes()) {
            List<Column<?>> columns = new ArrayList<>();
            cells.forEach(cell -> columns.add(cell.column()));
            rowsByShape
                    .computeIfAbsent(
                            new StatementShape(Write.CLEAR, columns), _ -> new ArrayList<>())
                    .add(cells.stream().map(Cell::value).toArray());
        }
        changes.forEach((key, change) -> {
            StatementShape shape = shapeOf(changes.table(), change);
            rowsByShape
                    .computeIfAbsent(shape, _ -> new ArrayList<>())
                    .add(row(changes.table(), shape, key, change));
        });
        return rowsByShape;
    }

    private static StatementShape shapeOf(Table table, RowChange change) {
        return switch (change.kind()) {
            case DELETE -> new StatementShape(Write.DELETE, table.key());
            case PUT -> new StatementShape(Write.UPSERT, table.columns());
            case MERGE -> new StatementShape(Write.UPSERT, assignedColumns(table, change));
            case UPDATE -> new StatementShape(Write.UPDATE, assignedColumns(table, change));
        };
    }

    private static List<Column<?>> assignedColumns(Table table, RowChange change) {
        return table.columns().stream()
                .filter(column ->
                        table.key().contains(column) || change.values().containsKey(column))
                .toList();
    }

    private static @Nullable Object[] row(
            Table table, StatementShape shape, List<Object> key, RowChange change) {
        @Nullable Object[] row = new @Nullable Object[shape.columns.size()];
        for (int i = 0; i < row.length; i++) {
            Column<?> column = shape.columns.get(i);
            int keyIndex = table.key().indexOf(column);
            row[i] = keyIndex >= 0 ? key.get(keyIndex) : change.values().get(column);
        }
        return row;
    }

    private static void execute(
            Connection database, Table table, StatementShape shape, List<@Nullable Object[]> rows)
            throws SQLException {
        String sql =
                switch (shape.write) {
                    case CLEAR, DELETE -> BulkStatements.delete(table, shape.columns);
                    case UPSERT -> BulkStatements.upsert(table, shape.columns);
                    case UPDATE -> BulkStatements.update(table, shape.columns);
                };
        try (PreparedStatement statement = database.prepareStatement(sql)) {
            for (int i = 0; i < shape.columns.size(); i++) {
                Column.Type type = shape.columns.get(i).type();
                @Nullable Object[] values = new @Nullable Object[rows.size()];
                for (int row = 0; row < values.length; row++) {
                    values[row] = SqlArrayElements.of(type, rows.get(row)[i]);
                }
                Array array = database.createArrayOf(BulkStatements.elementType(type), values);
                statement.setArray(i + 1, array);
            }
            statement.executeUpdate();
        }
    }
}
