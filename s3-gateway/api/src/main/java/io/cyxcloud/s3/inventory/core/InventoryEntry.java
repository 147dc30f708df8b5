package io.cyxcloud.s3.inventory.core;

import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.value.ReplicationState;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.query.ListedObject;
import io.cyxcloud.placement.api.query.ListedVersion;
import org.jspecify.annotations.Nullable;

/**
 * The data for one row of an inventory report.
 *
 * @param name the version id; null in a report of current objects
 * @param etag the ETag without quotes
 * @param owner the object owner; null for the bucket owner
 * @param version the metadata that listings omit; null for delete markers and if no field needs it
 * @param replication null if it has none, or was not looked up
 */
public record InventoryEntry(
        String key,
        @Nullable VersionName name,
        boolean latest,
        boolean deleteMarker,
        long sizeBytes,
        String etag,
        long modifiedMs,
        String storageClass,
        @Nullable String owner,
        @Nullable ObjectVersion version,
        @Nullable ReplicationState replication) {

    public static InventoryEntry of(ListedObject listed) {
        return new InventoryEntry(
                listed.key(),
                null,
                true,
                false,
                listed.sizeBytes(),
                listed.etag(),
                listed.modifiedMs(),
                listed.storageClass(),
                listed.owner(),
                null,
                null);
    }

    public static InventoryEntry of(ListedVersion listed) {
        return new InventoryEntry(
                listed.key(),
                listed.name(),
                listed.latest(),
                listed.deleteMarker(),
                listed.sizeBytes(),
                listed.etag(),
                listed.modifiedMs(),
                listed.storageClass(),
                listed.owner(),
                null,
                listed.replication());
    }

    public InventoryEntry with(ObjectVersion found) {
        return new InventoryEntry(
                key,
                name,
                latest,
                deleteMarker,
                sizeBytes,
                etag,
                modifiedMs,
                storageClass,
                owner,
                found,
                replication);
    }

    public InventoryEntry withReplication(@Nullable ReplicationState state) {
        return state == null
                ? this
                : new InventoryEntry(
                        key,
                        name,
                        latest,
                        deleteMarker,
                        sizeBytes,
                        etag,
                        modifiedMs,
                        storageClass,
                        owner,
                        version,
                        state);
    }
}
