package io.cyxcloud.placement.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.chunk.PlacementEvent.StreamAbandoned;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectCommand.AdvancePurge;
import io.cyxcloud.events.object.ObjectCommand.ApplyBucketRules;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.CompleteUpload;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.RelocateData;
import io.cyxcloud.events.object.ObjectCommand.TrimHistory;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.PartReference;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.object.WriteCondition.Imported;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.placement.api.query.CompactionReason;
import io.cyxcloud.placement.api.query.MetadataQuery.FindRemnants;
import io.cyxcloud.placement.api.query.MetadataResponse.PurgesResponse;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.RemnantKind;
import io.cyxcloud.placement.api.query.StoredVersion;
import io.cyxcloud.placement.api.row.PurgeRow;
import io.cyxcloud.placement.object.core.Given;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What a purge waits for, and what it hastens. The history window is 5 hours and a lease 1 hour.
 */
final class PurgeTest {
    private final PackFixture at;

    PurgeTest(@TempDir Path directory) {
        at = new PackFixture(directory);
    }

    @Test
    void purgesArePendingUntilAPurgeCompletesThem() {
        for (int i = 0; i < 8; i++) {
            at.put("k" + i, at.inline(), 0);
            at.purge("k" + i);
        }
        at.purge("missing");
        List<PurgesResponse> begun = pending();
        assertThat(begun.stream().mapToLong(PurgesResponse::count).sum()).isEqualTo(8);
        at.put("late", at.inline(), 0);
        at.purge("late");

        Iterator<PurgesResponse> partitions = begun.iterator();
        at.broadcast(() -> new AdvancePurge(at.command(), 0, partitions.next().lastOffset()));

        assertThat(pending())
                .flatExtracting(PurgesResponse::oldest)
                .extracting(PurgeRow::key)
                .containsExactly("late");
        assertThat(pending().stream().mapToLong(PurgesResponse::count).sum()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"import", "multipart import", "restore"})
    void aLateCopyInTheLogMakesItsPurgePendingAgain(String kind) {
        at.put("k", at.inline(), 0);
        ObjectVersion version = at.current("k").version();
        at.advance(1);
        at.purge("k");
        at.put("k", at.inline(), 0);
        Iterator<PurgesResponse> partitions = pending().iterator();
        at.broadcast(() -> new AdvancePurge(at.command(), 0, partitions.next().lastOffset()));
        at.metadata.execute(importOf(version.withModifiedMs(at.nowMs + 60_000)));
        assertThat(pending()).flatExtracting(PurgesResponse::oldest).isEmpty();

        ObjectReply reply =
                switch (kind) {
                    case "import" -> at.metadata.execute(importOf(version));
                    case "restore" -> at.put("k", at.inline(), version.modifiedMs());
                    default -> at.metadata.execute(completionOf(version));
                };

        assertThat(reply).isInstanceOf(ObjectReply.ObjectRejected.class);
        assertThat(pending())
                .flatExtracting(PurgesResponse::oldest)
                .extracting(PurgeRow::key)
                .containsExactly("k");
    }

    private CommitObject importOf(ObjectVersion version) {
        return CommitObject.withoutAnnotations(
                at.command(), at.bucket, "k", version, new Imported(null, "", null));
    }

    private CompleteUpload completionOf(ObjectVersion version) {
        return new CompleteUpload(
                at.command(),
                at.bucket,
                "k",
                Given.upload(1),
                version.id(),
                List.of(new PartReference(1, "e")),
                new Imported(null, "", null),
                version.modifiedMs(),
                null,
                RequestOrigin.UNKNOWN,
                Bytes.EMPTY);
    }

    @Test
    void aPurgedPackGoesAsSoonAsTheBackupHasItsRelocations() {
        StreamId pack = at.putPack("secret", "neighbour");
        at.putPack("unrelated");
        at.purge("secret");
        long purgeMs = at.nowMs;
        at.backUp();
        assertThat(at.remnants(purgeMs)).isEqualTo(Map.of(pack, RemnantKind.SHARED));

        long staleBackupMs = at.nowMs;
        at.compact(at.candidates(CompactionReason.PURGE));
        at.broadcast(() -> new AdvancePurge(at.command(), staleBackupMs, -1));
        assertThat(at.remnants(purgeMs)).isEqualTo(Map.of(pack, RemnantKind.RETAINED));

        at.backUp();
        assertThat(at.remnants(purgeMs)).isEqualTo(Map.of(pack, RemnantKind.DELETING));
        assertThat(at.deleted).containsExactly(pack);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 365 * 86_400_000L})
    void aPurgeWaitsForTheShardsOfALostWrite(long clockLeadMs) {
        StreamId kept = at.putPack("kept");
        at.advance(20);
        StreamId lost = new StreamId(new UUID(9, 9));
        var shard = new ShardId(new ChunkId(lost, 0), 0);
        at.shardEvents.append(
                new ShardStored(
                        shard,
                        new DiskId("n1"),
                        1,
                        Bytes.copyOf(new byte[32]),
                        at.nowMs + clockLeadMs),
                at.nowMs);
        for (int round = 0; round < 3; round++) {
            assertThat(at.remnants(at.nowMs)).isEqualTo(Map.of(lost, RemnantKind.UNPLACED));
            at.advance(20);
        }
        List<StreamId> streams = List.of(kept, lost, new StreamId(new UUID(8, 8)));
        assertThat(at.purges.remnants(new FindRemnants(0, 0, 0, streams, Bytes.EMPTY)).accounted())
                .containsExactly(kept);

        at.placements.append(new StreamAbandoned(lost, at.nowMs), at.nowMs);
        assertThat(at.remnants(at.nowMs)).isEqualTo(Map.of(lost, RemnantKind.DELETING));
        assertThat(at.deleted).containsExactly(lost);
    }

    @Test
    void aRevokedStreamCannotBeCommittedUnderAnyKeyWhileItsLeaseCouldLast() {
        List<ObjectBody> frozen = List.of(at.streamed(), at.pack(1).getFirst());
        ObjectBody other = at.streamed();
        revoke(frozen);
        for (int i = 0; i < 8; i++) {
            for (ObjectBody body : frozen) {
                assertThat(at.put("k" + i, body, 0))
                        .asString()
                        .contains("LEASE_EXPIRED", "a purge");
            }
        }
        assertThat(at.put("other", other, 0)).isNotInstanceOf(ObjectReply.ObjectRejected.class);

        long leaseMinutesMax = StreamManifest.LEASE_MS_MAX / 60_000;
        at.advance(leaseMinutesMax + 1);
        revoke(List.of());
        assertThat(at.put("k", frozen.getFirst().withLease(0), 0)).asString().contains("a purge");
        at.advance(leaseMinutesMax);
        revoke(List.of());
        assertThat(at.put("k", frozen.getFirst().withLease(0), 0))
                .asString()
                .doesNotContain("a purge");
    }

    @Test
    void aCommitBeforeTheRevocationKeepsItsStreamAndCanBeRestored() {
        StreamManifest unplaced = Given.stream(9_999, 400);
        var body = new ObjectBody.Streamed(List.of(unplaced));
        at.put("k", body, 0);
        revoke(List.of(body));
        at.sweep();
        var query = new FindRemnants(0, 0, 0, List.of(unplaced.stream()), Bytes.EMPTY);

        assertThat(at.purges.remnants(query).accounted()).containsExactly(unplaced.stream());
        assertThat(at.put("k", body, at.nowMs)).isNotInstanceOf(ObjectReply.ObjectRejected.class);
    }

    private void revoke(List<ObjectBody> bodies) {
        List<StreamId> streams = bodies.stream().map(ObjectBody::firstStream).toList();
        at.metadata.appendToAll(new AdvancePurge(at.command(), 0, -1, streams));
    }

    @Test
    void aPurgeWaitsForThePacksOfAnInterruptedPacker() {
        at.put("secret", at.inline(), 0);
        at.put("neighbour", at.inline(), 0);
        at.advance(20);
        List<StoredVersion> versions = at.inlineVersions(Long.MAX_VALUE);
        StreamId unused = ((Packed) at.repack(versions).getFirst().body()).pack();
        List<RelocateData> moves = at.repack(versions);
        StreamId halfUsed = ((Packed) moves.getFirst().body()).pack();
        at.purge("secret");
        at.metadata.relocate(moves);
        long purgeMs = at.nowMs;
        at.backUp();
        assertThat(at.remnants(purgeMs))
                .isEqualTo(Map.of(unused, RemnantKind.LEASED, halfUsed, RemnantKind.LEASED));

        at.advance(61);
        at.compact(at.candidates(CompactionReason.PURGE));
        at.backUp();

        assertThat(at.sweep()).containsExactlyInAnyOrder(unused, halfUsed);
    }

    @Test
    void aPackWithOneExpiredMemberIsCompactedAndNotKeptForAnotherWindow() {
        StreamId pack = at.putPack("a", "b", "c", "d", "e");
        at.delete("a");
        at.advance(299);
        assertThat(at.candidates(CompactionReason.EXPIRED)).isEmpty();
        at.advance(2);
        assertThat(at.candidates(CompactionReason.GARBAGE)).isEmpty();

        at.compact(at.candidates(CompactionReason.EXPIRED));
        at.advance(20);

        assertThat(at.deleted).containsExactly(pack);
        assertThat(at.candidates(CompactionReason.EXPIRED)).isEmpty();
    }

    @Test
    void aPurgeMakesPacksWithTrimmedMembersDue() {
        StreamId pack = at.putPack("a", "b", "c", "d", "e");
        at.advance(20);
        at.delete("a");
        at.broadcast(() -> new TrimHistory(at.command(), 0, "test"));
        assertThat(at.candidates(CompactionReason.EXPIRED)).isEmpty();

        assertThat(at.remnants(at.nowMs)).isEqualTo(Map.of(pack, RemnantKind.SHARED));
        at.compact(at.candidates(CompactionReason.EXPIRED));
        at.backUp();

        assertThat(at.sweep()).containsExactly(pack);
    }

    @Test
    void aScanInPagesFindsEveryRemnant() {
        Set<StreamId> packs = new HashSet<>();
        for (int i = 0; i < FindRemnants.STREAMS_MAX + 10; i++) {
            packs.add(at.pack(1).getFirst().pack());
        }
        packs.add(at.putPack("secret", "neighbour"));
        at.purge("secret");

        assertThat(at.remnants(at.nowMs).keySet()).isEqualTo(packs);
    }

    @Test
    void aPurgeDeletesANoncurrentVersionThatWasDeletedBefore() {
        var versioned = new BucketRules(1, BucketVersioning.ENABLED, false, null);
        at.broadcast(() -> new ApplyBucketRules(at.command(), at.bucket, versioned, null, null));
        Streamed old = at.streamed();
        at.put("secret", old, 0);
        ExactVersion version = currentVersion("secret");
        at.put("secret", at.inline(), 0);
        at.advance(310);
        at.metadata.execute(
                new DeleteObject(
                        at.command(), at.bucket, "secret", new Always(), at.nowMs, version, false));
        assertThat(at.sweep()).isEmpty();

        at.purge("secret");
        assertThat(at.remnants(at.nowMs))
                .isEqualTo(Map.of(old.firstStream(), RemnantKind.RETAINED));

        at.backUp();

        assertThat(at.remnants(at.nowMs))
                .isEqualTo(Map.of(old.streams().getFirst().stream(), RemnantKind.DELETING));
    }

    @Test
    void aPurgeDeletesTheStreamsThatAVersionWasRelocatedFrom() {
        Streamed old = at.streamed();
        Streamed moved = at.streamed();
        at.put("secret", old, 0);
        at.metadata.execute(
                new RelocateData(
                        at.command(),
                        at.bucket,
                        "secret",
                        currentVersion("secret"),
                        old.firstStream(),
                        moved,
                        null,
                        RequestOrigin.UNKNOWN));
        assertThat(at.sweep()).isEmpty();

        at.purge("secret");

        assertThat(at.remnants(at.nowMs)).containsOnlyKeys(old.firstStream(), moved.firstStream());
    }

    private ExactVersion currentVersion(String key) {
        return new ExactVersion(at.current(key).sequence(), at.current(key).id());
    }

    private List<PurgesResponse> pending() {
        return at.purges.pending(PackFixture.OBJECT_PARTITIONS, 1, true);
    }
}
