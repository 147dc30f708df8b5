package io.cyxcloud.placement.store.live;

import io.cyxcloud.placement.store.BoundedRocksDb;
import io.cyxcloud.placement.store.RocksStore;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.streams.state.KeyValueBytesStoreSupplier;

/** Stores for a topology without brokers. They keep nothing when they close. */
public final class TemporaryStores {
    private TemporaryStores() {}

    public static KeyValueBytesStoreSupplier named(String name) {
        return new TaskStore.Supplier(
                name,
                context -> {
                    Path directory = context.stateDir().toPath().resolve(name);
                    RocksStore rows = RocksStore.open(directory, BoundedRocksDb.BUDGET_BYTES_MIN);
                    return new TaskStore.Lease(
                            new OpenStore(
                                    rows,
                                    ChangelogPosition.START,
                                    new UnerasedKeys(name, List.of())),
                            OpenStore::close);
                });
    }
}
