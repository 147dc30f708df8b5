package io.cyxcloud.placement.projection;

import io.cyxcloud.placement.projection.core.Change;
import io.cyxcloud.placement.projection.core.Changes;
import io.cyxcloud.placement.projection.core.Column;
import io.cyxcloud.placement.projection.core.Column.Cell;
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
 * Writes the row changes of a batch with a few statements per table, regardless of the number of rows.
 */
final class Rows {
    /**
 * The kinds of statement, in execution order.
 */
    private enum Write {
        CLEAR,
        DELETE,
        UPSERT,
        UPDATE
    }

    /**
 * Identifies the rows that one statement can write. Row values follow the order of {@code columns}.
 */
    private record Form(Write write, List<Column<?>> columns) {}

    private Rows() {}

    /**
 * Writes the changes in the connection's current transaction.
 */
    static void write(Connection database, Changes changes) throws SQLException {
        for (TableChanges table : changes.tables()) {
            Map<Form, List<@Nullable Object[]>> forms = forms(table);
            for (Write write : Write.values()) {
                for (Map.Entry<Form, List<@Nullable Object[]>> rows : forms.entrySet()) {
                    if (rows.getKey().write == write) {
                        execute(database, table.table(), rows.getKey(), rows.getValue());
                    }
                }
            }
        }
    }

    private static Map<Form, List<@Nullable Object[]>> forms(TableChanges changes) {
        Map<Form, List<@Nullable Object[]>> forms = new LinkedHashMap<>();
        for (List<Cell> cells : changes.clearings()) {
            List<Column<?>> columns = new ArrayList<>();
            cells.forEach(cell -> columns.add(cell.column()));
            forms.computeIfAbsent(new Form(Write.CLEAR, columns), _ -> new ArrayList<>())
                    .add(cells.stream().map(Cell::value).toArray());
        }
        changes.forEach((key, change) -> {
            Form form = form(changes.table(), change);
            forms.computeIfAbsent(form, _ -> new ArrayList<>())
                    .add(row(changes.table(), form, key, change));
        });
        return forms;
    }

    private static Form form(Table table, Change change) {
        return switch (change.kind()) {
            case DELETE -> new Form(Write.DELETE, table.key());
            case PUT -> new Form(Write.UPSERT, table.columns());
            case MERGE -> new Form(Write.UPSERT, given(table, change));
            case UPDATE -> new Form(Write.UPDATE, given(table, change));
        };
    }

    private static List<Column<?>> given(Table table, Change change) {
        return table.columns().stream()
                .filter(column ->
                        table.key().contains(column) || change.values().containsKey(column))
                .toList();
    }

    private static @Nullable Object[] row(Table table, Form form, List<Object> key, Change change) {
        @Nullable Object[] row = new @Nullable Object[form.columns.size()];
        for (int i = 0; i < row.length; i++) {
            Column<?> column = form.columns.get(i);
            int inKey = table.key().indexOf(column);
            row[i] = inKey >= 0 ? key.get(inKey) : change.values().get(column);
        }
        return row;
    }

    private static void execute(
            Connection database, Table table, Form form, List<@Nullable Object[]> rows)
            throws SQLException {
        String sql =
                switch (form.write) {
                    case CLEAR, DELETE -> Statements.delete(table, form.columns);
                    case UPSERT -> Statements.upsert(table, form.columns);
                    case UPDATE -> Statements.update(table, form.columns);
                };
        try (PreparedStatement statement = database.prepareStatement(sql)) {
            for (int i = 0; i < form.columns.size(); i++) {
                Column.Type type = form.columns.get(i).type();
                @Nullable Object[] values = new @Nullable Object[rows.size()];
                for (int row = 0; row < values.length; row++) {
                    values[row] = Parameter.of(type, rows.get(row)[i]);
                }
                Array array = database.createArrayOf(Statements.elementType(type), values);
                statement.setArray(i + 1, array);
            }
            statement.executeUpdate();
        }
    }
}
