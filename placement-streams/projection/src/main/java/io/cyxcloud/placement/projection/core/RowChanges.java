package io.cyxcloud.placement.projection.core;

import io.cyxcloud.placement.projection.core.Column.Cell;
import io.cyxcloud.placement.projection.core.RowChange.Kind;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The coalesced row changes of a batch of events. The resulting tables do not depend on how the log
 * is split into batches. Not thread-safe.
 */
public final class RowChanges {
    private final Map<Table, TableChanges> tables = new LinkedHashMap<>();

    public Collection<TableChanges> tables() {
        return tables.values();
    }

    /** Replaces a row. Columns that are not given become null. */
    void put(Table table, Cell... cells) {
        of(table).add(Kind.PUT, cells);
    }

    /**
     * Upserts the given columns and keeps the others. Use it for rows that several topics write to.
     */
    void merge(Table table, Cell... cells) {
        of(table).add(Kind.MERGE, cells);
    }

    /** Sets the given columns if the row exists. */
    void update(Table table, Cell... cells) {
        of(table).add(Kind.UPDATE, cells);
    }

    void delete(Table table, Cell... key) {
        of(table).add(Kind.DELETE, key);
    }

    /**
     * Deletes all rows that match the cells. Rows merged in this batch are not considered.
     *
     * @param cells the values to match; the first must be for the first column of the table's key
     */
    void clear(Table table, Cell... cells) {
        of(table).clear(cells);
    }

    private TableChanges of(Table table) {
        return tables.computeIfAbsent(table, TableChanges::new);
    }
}
