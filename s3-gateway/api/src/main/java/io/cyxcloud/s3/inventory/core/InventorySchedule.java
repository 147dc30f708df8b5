package io.cyxcloud.s3.inventory.core;

import io.cyxcloud.events.value.BucketId;
import java.util.List;

/** Determines which inventory reports are due. */
public final class InventorySchedule {
    /** The index key of the buckets that have inventory configurations. */
    public static final String INDEX_KEY = "inventory";

    /**
     * An inventory report to generate.
     *
     * @param bucket the bucket name
     * @param atMs the snapshot time in Unix ms
     */
    public record DueReport(
            BucketId id, String bucket, InventoryConfiguration configuration, long atMs) {}

    private InventorySchedule() {}

    /** Returns the latest report of each of a bucket's enabled configurations. */
    public static List<DueReport> latest(
            BucketId id, String bucket, BucketInventories inventories, long nowMs) {
        return inventories.byId().values().stream()
                .filter(stored -> stored.configuration().enabled())
                .map(stored ->
                        new DueReport(id, bucket, stored.configuration(), stored.dueMs(nowMs)))
                .toList();
    }
}
