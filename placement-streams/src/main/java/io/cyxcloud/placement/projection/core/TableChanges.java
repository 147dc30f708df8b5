package io.cyxcloud.placement.projection.core;

import io.cyxcloud.placement.projection.core.Change.Kind;
import io.cyxcloud.placement.projection.core.Column.Cell;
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
 * The changes of a batch to one table: bulk deletes, followed by at most one change per row. Applying them is equivalent to applying the events in order.
 */
public final class TableChanges {
    private final Table table;
    private final Set<List<Cell>> clearings = new LinkedHashSet<>();

    /**
 * Indexed by the first key column, which bulk deletes match on, and then by the full key.
 */
    private final Map<Object, Map<List<Object>, Change>> rows = new LinkedHashMap<>();

    TableChanges(Table table) {
        this.table = table;
    }

    public Table table() {
        return table;
    }

    /**
 * Returns the bulk deletes. Each removes the pre-existing rows that match all of its cells.
 */
    public Collection<List<Cell>> clearings() {
        return clearings;
    }

    /**
 * Passes each row's key, in key column order, and its change to the consumer.
 */
    public void forEach(BiConsumer<List<Object>, Change> consumer) {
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
                                        values.remove(column), () -> table + " lacks a value for key column " + column))
                        .toList();
        rows.computeIfAbsent(key.getFirst(), _ -> new LinkedHashMap<>())
                .merge(key, new Change(kind, values), Change::then);
    }

    /**
 * Adds a bulk delete. The first cell must be for the first key column.
 */
    void clear(Cell... cells) {
        clearings.add(List.of(cells));
        Map<List<Object>, Change> group = rows.get(Objects.requireNonNull(cells[0].value()));
        if (group != null) {
            group.replaceAll((key, change) ->
                    change.kind() == Kind.PUT
                                    && Arrays.stream(cells).allMatch(cell -> has(key, change, cell))
                            ? Change.DELETED
                            : change);
        }
    }

    private boolean has(List<Object> key, Change change, Cell cell) {
        int index = table.key().indexOf(cell.column());
        Object value = index >= 0 ? key.get(index) : change.values().get(cell.column());
        return Objects.equals(value, cell.value());
    }
}
