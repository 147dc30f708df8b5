package io.cyxcloud.shardstore.reconcile;

import io.cyxcloud.shardstore.protocol.ShardLimits;
import io.cyxcloud.shardstore.protocol.ShardPage;
import io.cyxcloud.shardstore.protocol.ShardRange;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Queue;

/** Iterates over a range of a node's inventory, buffering one page at a time. Not thread-safe. */
public final class InventoryIterator implements Iterator<ShardPage.Entry> {
    /** Reads one page, from local disks or over the network. */
    @FunctionalInterface
    public interface PageSource {
        ShardPage list(ShardRange range, int countMax);
    }

    private final PageSource pages;
    private final Queue<ShardPage.Entry> page = new ArrayDeque<>();
    private ShardRange remaining;
    private boolean ended;

    public InventoryIterator(PageSource pages, ShardRange range) {
        this.pages = pages;
        this.remaining = range;
    }

    @Override
    public boolean hasNext() {
        if (page.isEmpty() && !ended) {
            ShardPage next = pages.list(remaining, ShardLimits.PAGE_SHARDS_MAX);
            ended = !next.more();
            if (!next.shards().isEmpty()) {
                page.addAll(next.shards());
                remaining = remaining.resumeAfter(next.shards().getLast().id());
            }
        }
        return !page.isEmpty();
    }

    @Override
    public ShardPage.Entry next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return page.remove();
    }
}
