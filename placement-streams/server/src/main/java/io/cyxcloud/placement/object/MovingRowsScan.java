package io.cyxcloud.placement.object;

import io.cyxcloud.events.object.MovedRow;
import io.cyxcloud.placement.api.query.ChildRows;
import io.cyxcloud.placement.api.query.MetadataQuery.FindMovingRows;
import io.cyxcloud.placement.api.query.MetadataResponse.MovingRowsResponse;
import io.cyxcloud.placement.api.row.GrowthPhase;
import io.cyxcloud.placement.api.row.LayoutRow;
import io.cyxcloud.placement.store.Rows;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.utils.Bytes;

/**
 * Reads one page of the rows that a parent's children adopt. The journal is the last table, so one
 * cursor covers the rows and then their changes. Use it within an atomic read.
 */
final class MovingRowsScan {
    /** Bounds a page's commands together, unless they have a single row. */
    private static final int PAGE_BYTES_MAX = 256 << 10;

    private final Rows rows;
    private final int targetCount;
    private final List<MovedRow> copied = new ArrayList<>();
    private final Map<Integer, List<MovedRow>> moved = new TreeMap<>();
    private final Set<Bytes> added = new HashSet<>();
    private long pageBytes;

    private MovingRowsScan(Rows rows, LayoutRow layout, int parent) {
        this.rows = rows;
        this.targetCount = layout.targetCount();
        for (int child = parent + layout.count(); child < targetCount; child += layout.count()) {
            moved.put(child, new ArrayList<>());
        }
    }

    static MovingRowsResponse page(Rows rows, LayoutRow layout, FindMovingRows find) {
        if (layout.phase() != GrowthPhase.COPYING && layout.phase() != GrowthPhase.SEALED) {
            return new MovingRowsResponse(layout, List.of(), List.of(), find.after(), true);
        }
        var scan = new MovingRowsScan(rows, layout, find.partition());
        RowBatch batch = RowBatch.visit(rows, find.after(), scan::add);
        return new MovingRowsResponse(
                layout,
                scan.copied,
                scan.moved.entrySet().stream()
                        .map(child -> new ChildRows(child.getKey(), child.getValue()))
                        .toList(),
                batch.upTo(),
                batch.isLast());
    }

    private boolean add(Bytes at, byte[] stored) {
        boolean isChange = at.get()[0] == ObjectKeys.JOURNAL;
        Bytes key = isChange ? ObjectKeys.journalEntryTarget(at) : at;
        int owner = RowOwners.of(key, targetCount);
        List<MovedRow> page = owner == RowOwners.ALL ? copied : moved.get(owner);
        if (page == null || !added.add(key)) {
            return true;
        }
        byte[] value = isChange ? rows.findBytes(key) : stored;
        long rowBytes = key.get().length + (value == null ? 0L : value.length);
        pageBytes += owner == RowOwners.ALL ? rowBytes * moved.size() : rowBytes;
        return (pageBytes <= PAGE_BYTES_MAX || added.size() == 1)
                && page.add(MovedRow.of(key.get(), value));
    }
}
