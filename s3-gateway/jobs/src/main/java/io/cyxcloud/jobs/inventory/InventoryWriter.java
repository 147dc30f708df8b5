package io.cyxcloud.jobs.inventory;

import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.object.WriteCondition.IfAbsent;
import io.cyxcloud.ingest.api.BodySource;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.body.RequestBody;
import io.cyxcloud.s3.delivery.SystemObjectWriter;
import io.cyxcloud.s3.inventory.core.AvroRows;
import io.cyxcloud.s3.inventory.core.Inventory;
import io.cyxcloud.s3.inventory.core.Inventory.DataFile;
import io.cyxcloud.s3.inventory.core.InventoryEntry;
import io.cyxcloud.s3.inventory.core.InventorySchedule.DueReport;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.request.Backend;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/**
 * Writes inventory reports: the data files first, then the manifest. The manifest is written only
 * if absent, so concurrent writers produce a single report. A report that is interrupted before its
 * manifest starts over.
 */
public final class InventoryWriter {
    private static final int ENTRIES_PER_FILE_MAX = 1_000_000;

    private final Backend backend;
    private final SystemObjectWriter objects;

    public InventoryWriter(Backend backend) {
        this.backend = backend;
        this.objects = new SystemObjectWriter(backend, "inventory");
    }

    /**
     * Writes a report, unless it already exists.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception if the source or target bucket is gone, or
     *     the target rejects a write
     * @throws io.cyxcloud.placement.api.OutOfHistoryException if the snapshot time is outside the
     *     history window
     */
    public void write(DueReport due) throws IOException {
        Metadata metadata = backend.metadata();
        BucketRow source =
                metadata.bucket(due.bucket())
                        .filter(row -> row.bucket().equals(due.id()))
                        .orElse(null);
        BucketRow target =
                source == null
                        ? null
                        : objects.target(due.configuration().targetBucket(), source.owner());
        if (source == null || target == null) {
            throw S3Error.NO_SUCH_BUCKET.failure(
                    "the source or target bucket is gone, or their owners differ");
        }
        Inventory inventory =
                new Inventory(source.name(), source.owner(), due.configuration(), due.atMs());
        String manifestMd5 =
                metadata.object(target.bucket(), inventory.manifestKey())
                        .map(row -> row.version().etag())
                        .orElse(null);
        if (manifestMd5 == null) {
            byte[] manifest =
                    inventory
                            .manifest(files(source, target, inventory))
                            .getBytes(StandardCharsets.UTF_8);
            manifestMd5 =
                    objects.write(
                                    target,
                                    inventory.manifestKey(),
                                    "application/json",
                                    manifest,
                                    new IfAbsent())
                            .etag();
        }
        if (metadata.object(target.bucket(), inventory.checksumKey()).isEmpty()) {
            var _ =
                    objects.write(
                            target,
                            inventory.checksumKey(),
                            "text/plain",
                            manifestMd5.getBytes(StandardCharsets.UTF_8),
                            new Always());
        }
    }

    private List<DataFile> files(BucketRow source, BucketRow target, Inventory inventory)
            throws IOException {
        Iterator<InventoryEntry> entries =
                new InventoryListing(
                        backend.metadata().pinnedTo(source),
                        source,
                        inventory.configuration(),
                        inventory.atMs());
        List<DataFile> files = new ArrayList<>();
        while (entries.hasNext()) {
            String key = inventory.dataKey(backend.ids().get().toString());
            var written =
                    objects.write(
                            target,
                            key,
                            inventory.configuration().format().contentType(),
                            file(inventory, new FileEntries(entries)),
                            RequestBody.UNKNOWN_LENGTH,
                            new Always());
            files.add(new DataFile(key, written.sizeBytes(), written.etag()));
        }
        return files;
    }

    private static BodySource file(Inventory inventory, FileEntries entries) throws IOException {
        return switch (inventory.configuration().format()) {
            case CSV -> GzipLines.of(entries, inventory::csvLine);
            case AVRO -> AvroInventoryFile.of(entries, new AvroRows(inventory));
        };
    }

    /** Limits an iterator to the entries of one data file. */
    private static final class FileEntries implements Iterator<InventoryEntry> {
        private final Iterator<InventoryEntry> entries;
        private int remaining = ENTRIES_PER_FILE_MAX;

        FileEntries(Iterator<InventoryEntry> entries) {
            this.entries = entries;
        }

        @Override
        public boolean hasNext() {
            return remaining > 0 && entries.hasNext();
        }

        @Override
        public InventoryEntry next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            remaining--;
            return entries.next();
        }
    }
}
