package io.cyxcloud.infra.usage.core;

import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.node.Heartbeat;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.usage.AccountKind;
import io.cyxcloud.events.usage.AccountUsage;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.infra.usage.core.Meter.Reading;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Folds the log into daily statements. Each partition's records must arrive in order, but partitions and topics may interleave freely. Records from before the first day must be included. Not thread-safe.
 */
public final class UsageFold {
    private static final BigInteger HOUR_MS = BigInteger.valueOf(3_600_000);

    /**
 * Requests with this HTTP status or higher are not billed.
 */
    private static final int REFUSED = 400;

    private final Days days;
    private final Buckets buckets;
    private final Meter<BucketId> ofBuckets;
    private final Meter<NodeId> ofNodes;
    private final HeldObjects objects;
    private final HeldShards shards;

    /**
 * Creates a fold.
 * @param buckets the complete bucket history
 * @param nodes the complete node history
 * @param sizes an empty store
 */
    public UsageFold(Days days, Buckets buckets, NodeTimes nodes, Sizes sizes) {
        this.days = days;
        this.buckets = buckets;
        this.ofBuckets = new Meter<>(days, buckets::presence);
        this.ofNodes = new Meter<>(days, nodes::presence);
        this.objects = new HeldObjects(sizes, ofBuckets);
        this.shards = new HeldShards(sizes, ofNodes);
    }

    /**
 * Applies an event.
 * @param atMs the log timestamp, in Unix ms
 */
    public void apply(Object event, long atMs) {
        switch (event) {
            case ObjectEvent of -> objects.apply(of, atMs);
            case ShardEvent of -> shards.apply(of, atMs);
            case AccessRecord request when request.status() < REFUSED ->
                    buckets.find(request.bucket(), atMs)
                            .ifPresent(of -> ofBuckets.answer(of, atMs, 1, request.bytesOut()));
            case AccessRecord _ -> {}
            case Heartbeat beat ->
                    ofNodes.answer(
                            beat.node(), atMs, beat.gatewayReadCount(), beat.gatewayReadBytes());
            default -> throw new IllegalArgumentException("not a usage event: " + event);
        }
    }

    /**
 * Returns one statement per day.
 */
    public List<Statement> statements() {
        return IntStream.range(0, days.count()).mapToObj(this::statement).toList();
    }

    private Statement statement(int day) {
        Map<String, Reading> tenants = new TreeMap<>();
        for (BucketId bucket : ofBuckets.accounts()) {
            buckets.owner(bucket)
                    .ifPresent(owner ->
                            tenants.merge(owner, ofBuckets.read(bucket, day), Reading::plus));
        }
        Map<String, Reading> nodes = new TreeMap<>();
        ofNodes.accounts().forEach(node -> nodes.put(node.value(), ofNodes.read(node, day)));
        List<AccountUsage> lines = new ArrayList<>();
        add(AccountKind.TENANT, tenants, lines);
        add(AccountKind.NODE, nodes, lines);
        return new Statement(days.day(day), lines);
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
