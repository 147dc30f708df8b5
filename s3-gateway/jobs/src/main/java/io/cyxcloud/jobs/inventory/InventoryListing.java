package io.cyxcloud.jobs.inventory;

import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.value.Retention;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.FoundVersion;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ObjectPage;
import io.cyxcloud.placement.api.query.VersionPage;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.inventory.core.InventoryConfiguration;
import io.cyxcloud.s3.inventory.core.InventoryEntry;
import java.util.Collections;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the entries of an inventory report, holding one page in memory. Current objects are
 * listed as of a point in time, unaffected by concurrent writes. Version listings have no history,
 * so they show the state at the time of each page. Not thread-safe.
 */
final class InventoryListing implements Iterator<InventoryEntry> {
    private static final int LOOKUPS_MAX = 64;

    private final Metadata metadata;
    private final BucketRow bucket;
    private final InventoryConfiguration configuration;
    private final long atMs;
    private Iterator<InventoryEntry> page = Collections.emptyIterator();
    private @Nullable String next = ""; // the key to resume after; null at the end
    private @Nullable VersionName nextVersion;

    /**
     * Creates a listing.
     *
     * @param atMs the snapshot time in Unix ms
     */
    InventoryListing(
            Metadata metadata, BucketRow bucket, InventoryConfiguration configuration, long atMs) {
        this.metadata = metadata;
        this.bucket = bucket;
        this.configuration = configuration;
        this.atMs = atMs;
    }

    @Override
    public boolean hasNext() {
        while (!page.hasNext() && next != null) {
            Stream<InventoryEntry> read =
                    configuration.allVersions() ? versions(next) : objects(next);
            page =
                    (configuration.needsVersionLookup()
                                    ? read.gather(
                                                    Gatherers.mapConcurrent(
                                                            LOOKUPS_MAX, this::lookupVersion))
                                            .flatMap(Optional::stream)
                                    : read)
                            .toList()
                            .iterator();
        }
        return page.hasNext();
    }

    @Override
    public InventoryEntry next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return page.next();
    }

    private String prefix() {
        return configuration.prefix() == null ? "" : configuration.prefix();
    }

    private Stream<InventoryEntry> objects(String after) {
        ObjectPage read =
                metadata.listAsOf(
                        new ListQuery(bucket.bucket(), prefix(), "", after, ListQuery.KEYS_MAX),
                        atMs);
        next = read.truncated() ? read.nextStartAfter() : null;
        return read.entries().stream().map(InventoryEntry::of);
    }

    private Stream<InventoryEntry> versions(String after) {
        VersionPage read =
                metadata.versions(
                        new VersionsQuery(
                                bucket.bucket(),
                                prefix(),
                                "",
                                after,
                                nextVersion,
                                ListQuery.KEYS_MAX));
        next = read.truncated() ? read.nextKeyMarker() : null;
        nextVersion = read.nextVersionMarker();
        return read.entries().stream().map(InventoryEntry::of);
    }

    /**
     * Adds the metadata that listings omit. Returns empty if the object was deleted after it was
     * listed.
     */
    private Optional<InventoryEntry> lookupVersion(InventoryEntry entry) {
        if (entry.deleteMarker()) {
            return Optional.of(entry);
        }
        FoundVersion found =
                configuration.allVersions()
                        ? metadata.find(bucket.bucket(), entry.key(), entry.name())
                        : metadata.findAsOf(bucket.bucket(), entry.key(), atMs);
        return Optional.ofNullable(found.row())
                .map(row -> entry.with(dated(row.version())).withReplication(row.replication()));
    }

    /** Fixes the moving retain-until date of an event hold at the snapshot time. */
    private ObjectVersion dated(ObjectVersion version) {
        Retention retention = version.attributes().retention();
        return retention == null
                ? version
                : version.withAttributes(
                        old -> old.withRetention(retention.extendedTo(retention.untilMsAt(atMs))));
    }
}
