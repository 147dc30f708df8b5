package io.cyxcloud.placement.object;

import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.VersionRow;
import io.cyxcloud.placement.listing.core.Listing;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.utils.Bytes;

/** Reads an object partition's rows for tools that run without a cluster. Not thread-safe. */
public final class StoredVersions {
    /** Receives an existing version, including any inline bytes. */
    public interface VersionSink {
        void accept(BucketId bucket, String key, ObjectRow row);
    }

    /**
     * The latest purge of a key.
     *
     * @param atMs log time of the purge, Unix ms
     * @param remaining the bodies of the key's existing versions
     */
    public record PurgedKey(BucketId bucket, String key, long atMs, List<ObjectBody> remaining) {}

    private final Rows rows;
    private final VersionTables versions;

    public StoredVersions(Rows rows) {
        this.rows = rows;
        this.versions = new VersionTables(rows);
    }

    /** Passes every existing inline version to the sink. */
    public void forEachInline(VersionSink sink) {
        scan(
                StoreKeys.table('i'),
                (at, ciphertext) -> {
                    ObjectKeys.InlineOwner owner = ObjectKeys.inlineOwner(at);
                    VersionRow row = versions.current(owner.bucket(), owner.key());
                    if (row == null || row.sequence() != owner.sequence()) {
                        row = versions.noncurrent(owner.bucket(), owner.key(), owner.sequence());
                    }
                    if (row instanceof ObjectRow object
                            && object.version().body() instanceof ObjectBody.Inline inline) {
                        sink.accept(
                                owner.bucket(),
                                owner.key(),
                                object.withBody(inline.withCiphertext(ciphertext)));
                    }
                });
    }

    /** Passes every existing version that shares the streams of another object to the sink. */
    public void forEachCopy(VersionSink sink) {
        scan(
                StoreKeys.table('v'),
                (at, bytes) -> {
                    if (VersionTables.VERSION.decode(bytes) instanceof ObjectRow row
                            && isCopy(row)) {
                        sink.accept(ObjectKeys.bucketOf(at), ObjectKeys.versionKey(at), row);
                    }
                });
        scan(
                StoreKeys.table('o'),
                (at, bytes) -> {
                    ObjectRow row = VersionTables.OBJECT.decode(bytes);
                    if (isCopy(row)) {
                        sink.accept(ObjectKeys.bucketOf(at), ObjectKeys.objectKey(at), row);
                    }
                });
    }

    /**
     * Passes the existing versions whose labels may name another bucket of their family to the
     * sink: the objects that forks inherit, and the packed versions of forks and their sources.
     */
    public void forEachShared(Set<BucketId> buckets, VersionSink sink) {
        CloneTables clones = new CloneTables(rows);
        for (BucketId bucket : buckets) {
            if (clones.base(bucket) == null && clones.of(bucket).lastSequence() == 0) {
                continue;
            }
            BiConsumer<String, VersionRow> packed =
                    (key, version) -> {
                        if (version instanceof ObjectRow row
                                && row.version().body() instanceof ObjectBody.Packed) {
                            sink.accept(bucket, key, row);
                        }
                    };
            scan(
                    ObjectKeys.ofBucket('v', bucket),
                    (at, row) ->
                            packed.accept(
                                    ObjectKeys.versionKey(at), VersionTables.VERSION.decode(row)));
            scan(
                    ObjectKeys.ofBucket('o', bucket),
                    (at, row) ->
                            packed.accept(
                                    ObjectKeys.objectKey(at), VersionTables.OBJECT.decode(row)));
            Listing<ObjectRow> page = new Listing<>(List.of(), true);
            while (page.truncated()) {
                page =
                        new CloneScan(rows, CloneScan.ROWS_MAX)
                                .inherited(
                                        new ListQuery(
                                                bucket,
                                                "",
                                                "",
                                                page.continuationKey(),
                                                ListQuery.KEYS_MAX));
                page.items()
                        .forEach(item ->
                                sink.accept(
                                        bucket,
                                        item.key(),
                                        Objects.requireNonNull(clones.inherited(bucket, item.key()))
                                                .row()));
            }
        }
    }

    private static boolean isCopy(ObjectRow row) {
        return row.version().body() instanceof ObjectBody.Streamed body && body.isCopy();
    }

    /** Passes the keys that have been purged to the sink. */
    public void forEachPurged(Consumer<PurgedKey> sink) {
        scan(
                StoreKeys.table('X'),
                (at, _) -> {
                    BucketId bucket = ObjectKeys.bucketOf(at);
                    String key = ObjectKeys.purgedKey(at);
                    long atMs = versions.history().purgedMs(bucket, key);
                    sink.accept(new PurgedKey(bucket, key, atMs, bodies(bucket, key)));
                });
    }

    private List<ObjectBody> bodies(BucketId bucket, String key) {
        List<ObjectBody> bodies = new ArrayList<>();
        ObjectRow current = versions.current(bucket, key);
        if (current != null) {
            bodies.add(current.version().body());
        }
        scan(
                ObjectKeys.versionsOfKey(bucket, key),
                (_, bytes) -> {
                    if (VersionTables.VERSION.decode(bytes) instanceof ObjectRow row) {
                        bodies.add(row.version().body());
                    }
                });
        return bodies;
    }

    private void scan(Bytes prefix, BiConsumer<Bytes, byte[]> sink) {
        rows.scan(
                prefix,
                StoreKeys.after(prefix),
                (key, value) -> {
                    sink.accept(key, value);
                    return true;
                });
    }
}
