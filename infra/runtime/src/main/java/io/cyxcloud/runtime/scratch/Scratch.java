package io.cyxcloud.runtime.scratch;

import io.cyxcloud.placement.store.StandaloneRocksStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.jspecify.annotations.Nullable;

/**
 * The temporary tables and files of one command. Rows stay on the heap while they are few, so a
 * small run needs no disk and no RocksDB. Files are deleted on close and when the process exits.
 * They are not encrypted, so callers must not store unwrapped keys.
 *
 * <p>After one failure every call throws {@link ScratchException}, so that a table which has lost
 * rows never looks complete. Thread-safe.
 */
public final class Scratch implements AutoCloseable {
    private static final long HEAP_BYTES_MAX = 8 << 20;
    private static final int ROW_OVERHEAD_BYTES = 100;
    private static final int PAGE_BYTES = 256 << 10;

    private final Supplier<Path> parent;
    private final NavigableMap<Bytes, KeyValue<Bytes, byte[]>> heap = new TreeMap<>();
    private final Thread onExit = new Thread(this::close, "scratch");
    private long heapBytesLeft;
    private int tableCount;
    private @Nullable ScratchDirectory directory;
    private @Nullable StandaloneRocksStore store;
    private @Nullable Supplier<ScratchException> failure;

    public Scratch() {
        this(ScratchDirectory::defaultParent, HEAP_BYTES_MAX);
    }

    Scratch(Supplier<Path> parent, long heapBytesMax) {
        this.parent = parent;
        this.heapBytesLeft = heapBytesMax;
    }

    /** Returns a new, empty table. */
    public synchronized <V> ScratchTable<V> table(ScratchCodec<V> codec) {
        return new ScratchTable<>(this, codec, List.of(tableCount++));
    }

    /** Returns a private directory for other files. */
    public Path directory() {
        return call(this::open);
    }

    private Path open() throws IOException {
        if (directory == null) {
            directory = ScratchDirectory.create(parent.get());
            Runtime.getRuntime().addShutdownHook(onExit);
        }
        return directory.path();
    }

    void put(Bytes key, byte[] value) {
        var _ =
                call(() -> {
                    if (store != null) {
                        store.put(key, value);
                        return true;
                    }
                    heap.put(key, KeyValue.pair(key, value));
                    heapBytesLeft -= ROW_OVERHEAD_BYTES + key.get().length + value.length;
                    if (heapBytesLeft < 0) {
                        store = StandaloneRocksStore.small(open().resolve("tables"));
                        store.putAll(List.copyOf(heap.values()));
                        heap.clear();
                    }
                    return true;
                });
    }

    Optional<byte[]> find(Bytes key) {
        return call(() ->
                store != null
                        ? Optional.ofNullable(store.get(key))
                        : Optional.ofNullable(heap.get(key)).map(row -> row.value));
    }

    /** Returns the first rows of a range, and none only if it has none. No row has the key end. */
    List<KeyValue<Bytes, byte[]>> page(Bytes from, Bytes end, int countMax) {
        return call(() -> {
            if (store == null) {
                return page(heap.subMap(from, end).values().iterator(), countMax);
            }
            try (var rows = store.range(from, end)) {
                return page(rows, countMax);
            }
        });
    }

    private static List<KeyValue<Bytes, byte[]>> page(
            Iterator<KeyValue<Bytes, byte[]>> rows, int countMax) {
        List<KeyValue<Bytes, byte[]>> page = new ArrayList<>();
        for (int bytes = 0; bytes < PAGE_BYTES && page.size() < countMax && rows.hasNext(); ) {
            KeyValue<Bytes, byte[]> row = rows.next();
            page.add(row);
            bytes += ROW_OVERHEAD_BYTES + row.key.get().length + row.value.length;
        }
        return page;
    }

    private synchronized <T> T call(Callable<T> operation) {
        if (failure == null) {
            try {
                return operation.call();
            } catch (Exception e) {
                failure = () -> new ScratchException(parent.get(), e);
            }
        }
        throw failure.get();
    }

    @Override
    public synchronized void close() {
        failure = () -> new ScratchException("stopped; the temporary files were deleted");
        if (store != null) {
            store.discard();
        }
        if (directory != null) {
            directory.delete();
            try {
                Runtime.getRuntime().removeShutdownHook(onExit);
            } catch (IllegalStateException _) {
                // The process is exiting.
            }
        }
    }
}
