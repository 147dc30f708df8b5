package io.cyxcloud.placement.projection.core;

import io.cyxcloud.placement.projection.core.Column.Cell;
import io.cyxcloud.placement.projection.core.RowChange.Kind;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The changes of a batch to one table: bulk deletes, followed by at most one change per row.
 * Applying them is equivalent to applying the events in order.
 */
public final class TableChanges {
    private final Table table;
    private final Set<List<Cell>> bulkDeletes = new LinkedHashSet<>();

    /** Indexed by the first key column, which bulk deletes match on, and then by the full key. */
    private final Map<Object, Map<List<Object>, RowChange>> rows = new LinkedHashMap<>();

    TableChanges(Table table) {
        this.table = table;
    }

    public Table table() {
        return table;
    }

    /** Returns the bulk deletes. Each removes the pre-existing rows that match all of its cells. */
    public Collection<List<Cell>> bulkDeletes() {
        return bulkDeletes;
    }

    /** Passes each row's key, in key column order, and its change to the consumer. */
    public void forEach(BiConsumer<List<Object>, RowChange> consumer) {
        rows.values().forEach(group -> group.forEach(consumer));
    }

    void add(Kind kind, Cell... cells) {
        Map<Column<?>, @Nullable Object> values = new HashMap<>();
        for (Cell cell : cells) {
            values.put(cell.column(), cell.value());
        }
        List<Object> key =
                table.key().stream()
                        .map(column ->
                                Objects.requireNonNull(
                                        values.remove(column),
                                        () -> table + " lacks a value for key column " + column))
                        .toList();
        rows.computeIfAbsent(key.getFirst(), _ -> new LinkedHashMap<>())
                .merge(key, new RowChange(kind, values), RowChange::andThen);
    }

    /** Adds a bulk delete. The first cell must be for the first key column. */
    void clear(Cell... cells) {
        bulkDeletes.add(List.of(cells));
        Map<List<Object>, RowChange> group = rows.get(Objects.requireNonNull(cells[0].value()));
        if (group != null) {
            group.replaceAll((key, change) ->
                    change.kind() == Kind.PUT
                                    && Arrays.stream(cells)
                                            .allMatch(cell -> matches(key, change, cell))
                            ? RowChange.DELETED
                            : change);
        }
    }

    private boolean matches(List<Object> key, RowChange change, Cell cell) {
        int index = table.key().indexOf(cell.column());
        Object value = index >= 0 ? key.get(index) : change.values().get(cell.column());
        return Objects.equals(value, cell.value());
    }
}
