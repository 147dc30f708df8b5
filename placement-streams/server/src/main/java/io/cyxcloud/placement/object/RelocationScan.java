package io.cyxcloud.placement.object;

import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.placement.api.query.MetadataQuery.FindInlineVersions;
import io.cyxcloud.placement.api.query.MetadataResponse.StoredVersionsResponse;
import io.cyxcloud.placement.api.query.PackMember;
import io.cyxcloud.placement.api.query.StoredVersion;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.runtime.OpenPartition;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.utils.Bytes;

/**
 * Reads the versions of one object partition for the packer. Each version is read atomically, so
 * the fold never waits for a whole page. Thread-safe.
 */
final class RelocationScan {
    /** A page of inline versions ends after this many bytes of ciphertext. */
    private static final int CIPHERTEXT_BYTES_MAX = 1 << 20;

    /** Keeps a page within the response limit even if each version has 32 KiB of metadata. */
    private static final int VERSIONS_MAX = 400;

    private final OpenPartition<?> open;
    private final Rows rows;
    private final VersionTables versions;
    private final TransitionScan transitions;

    RelocationScan(OpenPartition<?> open, Rows rows, ObjectTables tables) {
        this.open = open;
        this.rows = rows;
        this.versions = tables.versions();
        this.transitions = new TransitionScan(open, rows, tables);
    }

    StoredVersionsResponse inline(FindInlineVersions find) {
        Page page = open.read(() -> inlineKeys(find));
        List<StoredVersion> found = new ArrayList<>();
        for (Bytes key : page.keys) {
            ObjectKeys.InlineOwner owner = ObjectKeys.inlineOwner(key);
            ObjectRow row = open.readAtomically(() -> versions.findInline(owner));
            // The version may have been replaced or relocated since the scan.
            if (row != null
                    && row.version().body() instanceof Inline
                    && ObjectKeys.inline(owner.bucket(), owner.key(), row).equals(key)) {
                found.add(new StoredVersion(owner.bucket(), owner.key(), row, 0));
            }
        }
        return new StoredVersionsResponse(
                found, StoreKeys.cursor(page.isFull ? page.keys.getLast() : null));
    }

    StoredVersionsResponse packed(List<PackMember> members) {
        List<StoredVersion> found = new ArrayList<>();
        long nowMs = open.readAtomically(() -> ClockTable.read(rows)).expiryMs();
        for (PackMember member : members) {
            StoredVersion stored =
                    transitions.find(member.bucket(), member.key(), member.version(), nowMs);
            if (stored != null
                    && member.pack().equals(stored.row().version().body().firstStream())) {
                found.add(stored);
            }
        }
        return new StoredVersionsResponse(found, StoreKeys.cursor(null));
    }

    private Page inlineKeys(FindInlineVersions find) {
        Page page = new Page();
        int countMax = Math.min(find.countMax(), VERSIONS_MAX);
        rows.scan(
                StoreKeys.resume(rows.head(StoreKeys.table('i')), find.after()),
                ObjectKeys.inlineBefore(find.beforeMs()),
                (key, ciphertext) -> {
                    page.keys.add(key);
                    page.bytes += ciphertext.length;
                    page.isFull =
                            page.keys.size() == countMax || page.bytes >= CIPHERTEXT_BYTES_MAX;
                    return !page.isFull;
                });
        return page;
    }

    private static final class Page {
        final List<Bytes> keys = new ArrayList<>();
        int bytes;
        boolean isFull;
    }
}
