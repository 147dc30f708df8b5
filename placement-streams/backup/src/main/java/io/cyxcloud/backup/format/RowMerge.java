package io.cyxcloud.backup.format;

import io.cyxcloud.backup.format.RowCursor.Change;
import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/** Yields the newest change of each key in several cursors. Not thread-safe. */
public final class RowMerge implements RowCursor {
    /** Sees every change of every source, each source's in order. */
    public interface Observer {
        void accept(int source, Change change, boolean isSuperseded);
    }

    private record Head(Change change, int source) {}

    private final List<RowCursor> sources;
    private final Observer observer;
    private final PriorityQueue<Head> heads =
            new PriorityQueue<>(
                    Comparator.comparing((Head head) -> head.change.key(), Arrays::compareUnsigned)
                            .thenComparingInt(head -> -head.source));

    public RowMerge(List<RowCursor> oldestFirst) throws IOException {
        this(oldestFirst, (_, _, _) -> {});
    }

    public RowMerge(List<RowCursor> oldestFirst, Observer observer) throws IOException {
        this.sources = List.copyOf(oldestFirst);
        this.observer = observer;
        for (int source = 0; source < sources.size(); source++) {
            advance(source);
        }
    }

    @Override
    public @Nullable Change next() throws IOException {
        Head newest = heads.peek();
        if (newest == null) {
            return null;
        }
        while (!heads.isEmpty()
                && Arrays.equals(heads.element().change.key(), newest.change.key())) {
            Head head = heads.remove();
            observer.accept(head.source, head.change, head.source != newest.source);
            advance(head.source);
        }
        return newest.change;
    }

    private void advance(int source) throws IOException {
        Change next = sources.get(source).next();
        if (next != null) {
            heads.add(new Head(next, source));
        }
    }
}
