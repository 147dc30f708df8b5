package io.cyxcloud.billing.usage.core;

import io.cyxcloud.billing.usage.core.UsageMeter.Reading;
import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.usage.AccountKind;
import io.cyxcloud.events.usage.AccountUsage;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.DiskId;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Folds the log into daily statements. Each partition's records must arrive in order, but
 * partitions and topics may interleave freely. Records from before the first day must be included.
 * Not thread-safe.
 */
public final class UsageFold {
    private static final BigInteger HOUR_MS = BigInteger.valueOf(3_600_000);

    /** Requests with this HTTP status or higher are not billed. */
    private static final int ERROR_STATUS_MIN = 400;

    private final DayRange days;
    private final BucketOwnership buckets;
    private final UsageMeter<BucketId> bucketMeter;
    private final UsageMeter<DiskId> diskMeter;
    private final BucketStorageFold objects;
    private final DiskStorageFold shards;

    /**
     * Creates a fold.
     *
     * @param buckets the complete bucket history
     * @param disks the complete disk history
     * @param sizes an empty store
     */
    public UsageFold(
            DayRange days, BucketOwnership buckets, DiskAvailability disks, SizeStore sizes) {
        this.days = days;
        this.buckets = buckets;
        this.bucketMeter = new UsageMeter<>(days, buckets::presence);
        this.diskMeter = new UsageMeter<>(days, disks::presence);
        this.objects = new BucketStorageFold(sizes, bucketMeter);
        this.shards = new DiskStorageFold(sizes, diskMeter);
    }

    /**
     * Applies an event.
     *
     * @param atMs the log timestamp, in Unix ms
     */
    public void apply(Object event, long atMs) {
        switch (event) {
            case ObjectEvent of -> objects.apply(of, atMs);
            case ShardEvent of -> shards.apply(of, atMs);
            case AccessRecord request when request.status() < ERROR_STATUS_MIN ->
                    buckets.find(request.bucket(), atMs)
                            .ifPresent(
                                    of -> bucketMeter.addRequests(of, atMs, 1, request.bytesOut()));
            case AccessRecord _ -> {}
            case Heartbeat heartbeat ->
                    diskMeter.addRequests(
                            heartbeat.disk(),
                            atMs,
                            heartbeat.gatewayReadCount(),
                            heartbeat.gatewayReadBytes());
            default -> throw new IllegalArgumentException("not a usage event: " + event);
        }
    }

    /** Returns one statement per day. */
    public List<UsageStatement> statements() {
        return IntStream.range(0, days.count()).mapToObj(this::statement).toList();
    }

    private UsageStatement statement(int day) {
        Map<String, Reading> tenants = new TreeMap<>();
        for (BucketId bucket : bucketMeter.accounts()) {
            buckets.owner(bucket)
                    .ifPresent(owner ->
                            tenants.merge(owner, bucketMeter.read(bucket, day), Reading::plus));
        }
        Map<String, Reading> disks = new TreeMap<>();
        diskMeter.accounts().forEach(disk -> disks.put(disk.value(), diskMeter.read(disk, day)));
        List<AccountUsage> lines = new ArrayList<>();
        add(AccountKind.TENANT, tenants, lines);
        add(AccountKind.DISK, disks, lines);
        return new UsageStatement(days.day(day), lines);
    }

    private static void add(AccountKind kind, Map<String, Reading> read, List<AccountUsage> out) {
        read.forEach((account, sum) -> {
            long byteHours = sum.byteMs().divide(HOUR_MS).longValueExact();
            if (byteHours != 0 || sum.requestCount() != 0 || sum.bytes() != 0) {
                out.add(
                        new AccountUsage(
                                kind, account, byteHours, sum.requestCount(), sum.bytes()));
            }
        });
    }
}
