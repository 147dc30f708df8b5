package io.cyxcloud.placement.store.live;

import io.cyxcloud.placement.store.BytesStore;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.StateStoreContext;
import org.apache.kafka.streams.processor.internals.RecordBatchingStateRestoreCallback;
import org.apache.kafka.streams.query.Position;
import org.apache.kafka.streams.state.KeyValueBytesStoreSupplier;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.jspecify.annotations.Nullable;

/**
 * Presents an {@link OpenStore} to Kafka Streams, which may open it again after closing it. Only
 * the task's thread writes; any thread may read. Both bounds of a range are required.
 */
public final class TaskStore implements BytesStore {
    /** An open store, and the action that closes it. */
    record Lease(OpenStore store, Consumer<OpenStore> release) {}

    /** Creates the store of each task. */
    record Supplier(String name, Function<StateStoreContext, Lease> opener)
            implements KeyValueBytesStoreSupplier {
        @Override
        public KeyValueStore<Bytes, byte[]> get() {
            return new TaskStore(name, opener);
        }

        @Override
        public String metricsScope() {
            return "rocksdb";
        }
    }

    private final String name;
    private final Function<StateStoreContext, Lease> opener;

    /** Kafka Streams asks for it with every write, but uses it only for interactive queries. */
    private final Position unusedPosition = Position.emptyPosition();

    private volatile @Nullable Lease lease;

    private TaskStore(String name, Function<StateStoreContext, Lease> opener) {
        this.name = name;
        this.opener = opener;
    }

    @Override
    public void init(StateStoreContext context, StateStore root) {
        Lease opened = opener.apply(context);
        lease = opened;
        OpenStore store = opened.store();
        RecordBatchingStateRestoreCallback restore =
                records -> store.restoring(() -> store.restore(records));
        context.register(root, restore);
    }

    @Override
    public byte @Nullable [] get(Bytes key) {
        return store().rows().get(key.get());
    }

    @Override
    public void put(Bytes key, byte @Nullable [] value) {
        store().put(key.get(), value);
    }

    @Override
    public byte @Nullable [] delete(Bytes key) {
        byte[] before = get(key);
        put(key, null);
        return before;
    }

    @Override
    public KeyValueIterator<Bytes, byte[]> range(Bytes from, Bytes to) {
        return store().rows().range(from, to, false);
    }

    @Override
    public KeyValueIterator<Bytes, byte[]> reverseRange(Bytes from, Bytes to) {
        return store().rows().range(from, to, true);
    }

    @Override
    public long approximateNumEntries() {
        return store().rows().rowCount();
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Position getPosition() {
        return unusedPosition;
    }

    /** Does nothing, because a store starts only from a snapshot, which has its own position. */
    @Override
    public void flush() {}

    @Override
    public boolean persistent() {
        return true;
    }

    @Override
    public boolean isOpen() {
        return lease != null;
    }

    @Override
    public void close() {
        Lease closing = lease;
        lease = null;
        if (closing != null) {
            closing.release().accept(closing.store());
        }
    }

    private OpenStore store() {
        Lease current = lease;
        if (current == null) {
            throw new InvalidStateStoreException("the store " + name + " is closed");
        }
        current.store().requireComplete();
        return current.store();
    }
}
