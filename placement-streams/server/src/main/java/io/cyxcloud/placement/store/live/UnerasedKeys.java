package io.cyxcloud.placement.store.live;

import io.cyxcloud.events.log.KeyRange;
import io.cyxcloud.events.log.KeyRanges;
import io.cyxcloud.placement.checkpoint.core.Erasure;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The keys of a store whose superseded rows are due for {@link Erasure}. Thread-safe. */
final class UnerasedKeys {
    private final String store;
    private int fileCount;
    private List<KeyRange> taken;
    private KeyRanges recent = new KeyRanges(List.of());

    UnerasedKeys(String store, List<KeyRange> ranges) {
        this.store = store;
        this.taken = ranges;
    }

    synchronized void onWrite(byte[] key, byte @Nullable [] value) {
        Erasure.onWrite(store, key, value == null, recent::add);
    }

    /** Adapts the precision to the store's number of table files. */
    synchronized void resize(int count) {
        fileCount = count;
        recent = new KeyRanges(recent.toList(), count);
    }

    synchronized List<KeyRange> all() {
        KeyRanges all = new KeyRanges(taken, fileCount);
        recent.toList().forEach(all::add);
        return all.toList();
    }

    /** Returns all keys. They stay until {@link #onErased}. */
    synchronized List<KeyRange> take() {
        taken = all();
        recent = new KeyRanges(List.of(), fileCount);
        return taken;
    }

    synchronized void onErased() {
        taken = List.of();
    }
}
