package io.cyxcloud.placement.bucket;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.placement.api.query.BucketReply;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBuckets;
import io.cyxcloud.placement.api.query.MetadataQuery.FindDeletedBuckets;
import io.cyxcloud.placement.api.query.MetadataQuery.FindJobs;
import io.cyxcloud.placement.api.query.MetadataResponse.BucketsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.DeletedBucketsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.JobsResponse;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.SettingRow;
import io.cyxcloud.placement.runtime.OpenPartition;
import io.cyxcloud.placement.runtime.PartitionDigester;
import io.cyxcloud.placement.runtime.PartitionView;
import io.cyxcloud.placement.store.Rows;
import org.jspecify.annotations.Nullable;

/**
 * Read access to the bucket partition. Thread-safe. Reads throw {@link
 * io.cyxcloud.placement.runtime.NotServedException} once the partition is closed.
 */
public final class BucketView implements PartitionView {
    private final OpenPartition<BucketReply> open;
    private final BucketTables tables;
    private final JobTable jobs;
    private final PartitionDigester digests;

    public BucketView(OpenPartition<BucketReply> open, Rows rows) {
        this.open = open;
        this.tables = new BucketTables(rows);
        this.jobs = new JobTable(rows);
        this.digests = new PartitionDigester(MetadataTable.BUCKETS, open, rows);
    }

    @Override
    public OpenPartition<BucketReply> open() {
        return open;
    }

    @Override
    public PartitionDigester digests() {
        return digests;
    }

    public @Nullable BucketRow bucket(String name) {
        return open.read(() -> tables.bucket(name));
    }

    public @Nullable SettingRow setting(String name, BucketSetting setting) {
        return open.read(() -> tables.setting(name, setting));
    }

    public @Nullable SettingRow deletedSetting(BucketId bucket, BucketSetting setting) {
        return open.read(() -> tables.deleted().setting(bucket, setting));
    }

    public DeletedBucketsResponse deleted(FindDeletedBuckets query) {
        return open.read(() -> tables.deleted().page(query));
    }

    /** Returns one page of buckets, sorted by name. */
    public BucketsResponse buckets(FindBuckets query) {
        return open.read(() -> tables.buckets(query));
    }

    /** Returns one page of jobs, sorted by id. */
    public JobsResponse jobs(FindJobs query) {
        return open.read(() -> jobs.page(query));
    }
}
