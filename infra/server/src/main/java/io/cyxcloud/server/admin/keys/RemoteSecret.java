package io.cyxcloud.server.admin.keys;

import io.cyxcloud.events.state.BucketRow;
import io.cyxcloud.events.value.RecordCopy;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.server.background.SettingStore;
import io.cyxcloud.server.migration.MigrationStore;
import io.cyxcloud.server.migration.RemoteStore;
import io.cyxcloud.server.migration.core.Migration;
import io.cyxcloud.server.replication.ReplicationTarget;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** The stored credentials of a migration's source or of a replication target. */
record RemoteSecret(String bucket, String kekId, Consumer<KeyRing> rewrap) {
    static Stream<RemoteSecret> all(Metadata metadata) {
        return Stream.concat(
                of(
                        MigrationStore.settings(metadata),
                        MigrationStore.ALL,
                        Migration::encryptedSource,
                        "encryptedSource"),
                of(
                        ReplicationTarget.store(metadata),
                        ReplicationTarget.INDEX_KEY,
                        ReplicationTarget::encryptedStore,
                        "encryptedStore"));
    }

    private static <T extends Record> Stream<RemoteSecret> of(
            SettingStore<T> store, String indexKey, Function<T, String> secret, String component) {
        return store.buckets(indexKey, "")
                .map(BucketRow::name)
                .mapMulti((bucket, found) -> {
                    String text = store.read(bucket).map(secret).orElse("");
                    if (!text.isEmpty()) {
                        Consumer<KeyRing> rewrap =
                                keys -> {
                                    String next = RemoteStore.rewrap(keys, text);
                                    var _ =
                                            store.update(
                                                    bucket,
                                                    stored ->
                                                            stored.filter(one ->
                                                                            secret.apply(one)
                                                                                    .equals(text))
                                                                    .map(one ->
                                                                            RecordCopy.with(
                                                                                    one, component,
                                                                                    next)));
                                };
                        found.accept(new RemoteSecret(bucket, RemoteStore.kekId(text), rewrap));
                    }
                });
    }
}
