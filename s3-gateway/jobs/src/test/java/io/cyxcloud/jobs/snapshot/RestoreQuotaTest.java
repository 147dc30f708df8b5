package io.cyxcloud.jobs.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketCommand.ConfigureBucket;
import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.client.QuotaDocument;
import io.cyxcloud.placement.clone.Clones;
import io.cyxcloud.placement.restore.Point;
import io.cyxcloud.placement.restore.Restore;
import io.cyxcloud.placement.restore.RestoreStep.Outcome;
import io.cyxcloud.s3.quota.QuotaEnforcer;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Gatherers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores objects of 15 bytes under a quota of 20. */
class RestoreQuotaTest {
    private static final Quota QUOTA = new Quota(20, 0);
    private static final int OBJECT_BYTES = 15;

    private final AtomicLong nowMs = new AtomicLong(System.currentTimeMillis());
    private final Metadata metadata = new InMemoryPlacement(nowMs::incrementAndGet).metadata();
    private final BucketId bucket = new BucketId(UUID.randomUUID());

    RestoreQuotaTest() {
        metadata.execute(new CreateBucket(command(), "b", bucket, "o", "", 0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deletedKeysComeBackOnlyWithinTheQuota(boolean ofOwner) {
        if (!ofOwner) {
            metadata.execute(
                    new ConfigureBucket(
                            command(),
                            "b",
                            BucketSetting.QUOTA,
                            QuotaDocument.of(QUOTA),
                            0,
                            bucket));
        }
        Map<String, Point> existed = new TreeMap<>();
        for (String key : List.of("a", "b", "c", "d")) {
            put(key);
            existed.put(key, Point.at(nowMs.get()));
            delete(key);
        }

        assertThat(existed.entrySet())
                .map(one -> restore(one.getKey(), one.getValue(), ofOwner ? QUOTA : Quota.NONE))
                .containsExactly(
                        Outcome.MADE, Outcome.IMPOSSIBLE, Outcome.IMPOSSIBLE, Outcome.IMPOSSIBLE);
        assertThat(metadata.size(List.of(bucket))).isEqualTo(new StoredSize(1, OBJECT_BYTES));
    }

    @Test
    void concurrentRestoresShareTheQuota() {
        List<String> keys = List.of("a", "b", "c", "d", "e", "f");
        keys.forEach(this::put);
        Point before = Point.at(nowMs.get());
        keys.forEach(this::delete);

        assertThat(
                        keys.stream()
                                .gather(
                                        Gatherers.mapConcurrent(
                                                keys.size(), key -> restore(key, before, QUOTA))))
                .containsOnlyOnce(Outcome.MADE);
        assertThat(metadata.size(List.of(bucket))).isEqualTo(new StoredSize(1, OBJECT_BYTES));
    }

    @Test
    void theReplacedObjectIsDeductedUnlessASnapshotKeepsIt() {
        put("k");
        Point first = Point.at(nowMs.get());
        put("k");
        Point second = Point.at(nowMs.get());
        assertThat(restore("k", first, QUOTA)).isEqualTo(Outcome.MADE);

        Point snapshot = Point.of(new Clones(metadata).snapshot(bucket, "s", 0));
        assertThat(restore("k", second, QUOTA)).isEqualTo(Outcome.IMPOSSIBLE);
        delete("k");
        assertThat(restore("k", snapshot, QUOTA)).isEqualTo(Outcome.IMPOSSIBLE);
    }

    @Test
    void aDryRunCountsItsEarlierBatchesAlthoughTheUsageIsReloaded() {
        put("a");
        put("b");
        Point before = Point.at(nowMs.get());
        delete("a");
        delete("b");
        BucketRow row = metadata.bucket("b").orElseThrow();
        var quotas = QuotaEnforcer.ofOwner(metadata, QUOTA);
        Restore restore =
                new RestorePlan(
                                before,
                                "",
                                null,
                                RequestOrigin.UNKNOWN,
                                metadata.history().endsMs(),
                                false,
                                null)
                        .open(metadata, row, quotas);

        assertThat(restore.changes("", "", 2).changes())
                .map(one ->
                        quotas.inTurn(
                                row, () -> restore.undo(List.of(one), (_, _, _, _) -> true, true)))
                .map(steps -> steps.getFirst().outcome())
                .containsExactly(Outcome.PLANNED, Outcome.IMPOSSIBLE);
    }

    private Outcome restore(String key, Point to, Quota ownerQuota) {
        Restore restore =
                new RestorePlan(
                                to,
                                key,
                                key,
                                RequestOrigin.UNKNOWN,
                                metadata.history().endsMs(),
                                false,
                                null)
                        .open(
                                metadata,
                                metadata.bucket("b").orElseThrow(),
                                QuotaEnforcer.ofOwner(metadata, ownerQuota));
        return restore.undo(restore.changes(key, "", 1).changes(), (_, _, _, _) -> true, false)
                .getFirst()
                .outcome();
    }

    private void put(String key) {
        var id = new VersionId(UUID.randomUUID());
        var dataKey = new WrappedKey("kek", Bytes.EMPTY, Bytes.copyOf(new byte[8]));
        var body = new Inline(dataKey, Bytes.copyOf(new byte[OBJECT_BYTES]), OBJECT_BYTES);
        var version =
                new ObjectVersion(
                        new ObjectIdentity(id, nowMs.get()),
                        ObjectContent.withoutParts(id.toString(), Map.of(), body),
                        ObjectAttributes.DEFAULT);
        metadata.execute(
                CommitObject.withoutAnnotations(command(), bucket, key, version, new Always()));
    }

    private void delete(String key) {
        metadata.execute(
                new DeleteObject(command(), bucket, key, new Always(), nowMs.get(), null, false));
    }

    private static CommandId command() {
        return new CommandId(UUID.randomUUID());
    }
}
