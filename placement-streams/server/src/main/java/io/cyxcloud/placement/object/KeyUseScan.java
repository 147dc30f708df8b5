package io.cyxcloud.placement.object;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.placement.api.query.KeyUse;
import io.cyxcloud.placement.api.query.KeyUseKind;
import io.cyxcloud.placement.api.query.MetadataQuery.FindKeyUses;
import io.cyxcloud.placement.api.query.MetadataResponse.KeyUsesResponse;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.VersionRow;
import io.cyxcloud.placement.row.RemovedRow;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of the rows whose data keys some key-encryption keys wrap. Not thread-safe.
 *
 * <p>Commands move rows between tables while a client reads the pages. The tables are scanned in
 * the direction of these moves, so that a row is not missed: parts become an object, a noncurrent
 * version becomes current, and a current or noncurrent one, or an annotation, enters the history.
 */
final class KeyUseScan {
    private static final String TABLES = "pavojkg";

    /** Bounds the time of a page. */
    private static final int ROWS_MAX = 5_000;

    /** Bounds the size of a page: a row adds a few KiB, or up to 10,000 keys of 100 bytes. */
    private static final int KEYS_MAX = 500;

    private static final AvroCodec<UploadPart> PART = AvroCodec.strict(UploadPart.class);
    private static final AvroCodec<RemovedRow> REMOVED = AvroCodec.strict(RemovedRow.class);

    private final Set<String> kekIds;
    private final List<KeyUse> uses = new ArrayList<>();
    private int rowCount;
    private int keyCount;

    /** The last row of a full page. */
    private @Nullable Bytes last;

    private KeyUseScan(List<String> kekIds) {
        this.kekIds = Set.copyOf(kekIds);
    }

    static KeyUsesResponse page(Rows rows, FindKeyUses find) {
        KeyUseScan scan = new KeyUseScan(find.kekIds());
        byte[] cursor = find.after().toArray();
        int resumed = cursor.length == 0 ? -1 : TABLES.indexOf(cursor[0]);
        for (int i = Math.max(0, resumed); i < TABLES.length() && scan.last == null; i++) {
            Bytes table = StoreKeys.table(TABLES.charAt(i));
            rows.scan(
                    i == resumed ? StoreKeys.resume(table, find.after()) : table,
                    StoreKeys.after(table),
                    scan::visit);
        }
        return new KeyUsesResponse(scan.uses, StoreKeys.cursor(scan.last));
    }

    private boolean visit(Bytes at, byte[] value) {
        switch (at.get()[0]) {
            case 'p' ->
                    add(
                            KeyUseKind.UPLOAD,
                            at,
                            null,
                            new Streamed(PART.decode(value).streams()).dataKeys());
            case 'a' ->
                    add(KeyUseKind.VERSION, at, AnnotationTables.ANNOTATION.decode(value).text());
            case 'v' -> {
                if (VersionTables.VERSION.decode(value) instanceof ObjectRow row) {
                    add(KeyUseKind.VERSION, at, row);
                }
            }
            case 'o' -> add(KeyUseKind.VERSION, at, VersionTables.OBJECT.decode(value));
            case 'j' -> add(KeyUseKind.HISTORY, at, REMOVED.decode(value).row());
            case 'k', 'g' -> {
                // Any other body is read from the version's existing or removed row.
                VersionRow past =
                        at.get()[0] == 'k'
                                ? VersionTables.OBJECT.decode(value)
                                : DeletionTables.decode(value);
                if (past instanceof ObjectRow row && row.version().body() instanceof Streamed) {
                    add(KeyUseKind.HISTORY, at, row);
                }
            }
            default -> throw new IllegalStateException("unexpected table in " + at);
        }
        if (++rowCount == ROWS_MAX || keyCount >= KEYS_MAX) {
            last = at;
        }
        return last == null;
    }

    private void add(KeyUseKind kind, Bytes at, ObjectRow row) {
        add(kind, at, row, row.version().body().dataKeys());
    }

    private void add(KeyUseKind kind, Bytes at, @Nullable ObjectRow row, List<WrappedKey> all) {
        List<WrappedKey> keys = all.stream().filter(key -> kekIds.contains(key.kekId())).toList();
        if (!keys.isEmpty()) {
            keyCount += keys.size();
            uses.add(
                    new KeyUse(
                            kind,
                            ObjectKeys.bucketOf(at),
                            objectKey(at),
                            row == null ? null : new ExactVersion(row.sequence(), row.id()),
                            row == null ? null : row.version().attributes().encryption(),
                            keys));
        }
    }

    private static String objectKey(Bytes at) {
        return switch (at.get()[0]) {
            case 'p' -> ObjectKeys.partKey(at);
            case 'a' -> ObjectKeys.annotatedKey(at);
            case 'v' -> ObjectKeys.versionKey(at);
            case 'o' -> ObjectKeys.objectKey(at);
            case 'j' -> ObjectKeys.removedKey(at);
            default -> ObjectKeys.historyKey(at);
        };
    }
}
