package io.cyxcloud.placement.api.query;

import io.cyxcloud.events.object.MovedRow;
import java.util.List;
import java.util.stream.Stream;

/** The rows of one page that a new partition adopts. */
public record ChildRows(int partition, List<MovedRow> rows) {
    public ChildRows {
        rows = List.copyOf(rows);
    }

    ChildRows plus(List<MovedRow> more) {
        return new ChildRows(partition, Stream.concat(rows.stream(), more.stream()).toList());
    }
}
