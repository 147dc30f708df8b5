package io.cyxcloud.placement.model;

import static io.cyxcloud.placement.api.query.CompactionReason.GARBAGE;
import static io.cyxcloud.placement.api.query.CompactionReason.PURGE;
import static io.cyxcloud.placement.api.query.CompactionReason.SMALL;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectCommand.ApplyBucketRules;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.RelocateData;
import io.cyxcloud.events.object.ObjectCommand.TagObject;
import io.cyxcloud.events.object.ObjectCommand.TrimHistory;
import io.cyxcloud.events.object.ObjectEvent.DataRelocated;
import io.cyxcloud.events.object.ObjectEvent.ObjectCommitted;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.query.StoredVersion;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.clone.Clones;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.restore.Point;
import io.cyxcloud.placement.restore.RestoreStep;
import io.cyxcloud.placement.restore.TestRestore;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Relocation, compaction and deletion of packs. The history window is 5 hours and a lease 1 hour.
 */
final class PackLifetimeTest {
    private final PackFixture at;

    PackLifetimeTest(@TempDir Path directory) {
        at = new PackFixture(directory);
    }

    @Test
    void packingMovesInlineBytesOutOfTheStoreAndChangesNothingElse() {
        Inline body = at.inline();
        at.put("old", body, 0);
        at.put("empty", new Inline(at.inline().key(), Bytes.ofHex("00"), 0), 0);
        long thenMs = ++at.nowMs;
        at.metadata.execute(
                new TagObject(at.command(), at.bucket, "old", null, Map.of("a", "b"), thenMs));
        at.put("new", at.inline(), 0);
        ObjectRow before = at.current("old");
        var size = at.metadata.size(List.of(at.bucket));

        List<StoredVersion> found = at.inlineVersions(thenMs);
        assertThat(found).containsExactly(new StoredVersion(at.bucket, "old", before, 0));
        List<RelocateData> moves = at.repack(found);
        assertThat(at.metadata.relocate(moves)).containsExactly(new ObjectAccepted());

        ObjectBody packed = moves.getFirst().body();
        assertThat(before.version().body()).isEqualTo(body);
        assertThat(at.current("old")).isEqualTo(before.withBody(packed));
        assertThat(asOf("old", thenMs).version())
                .isEqualTo(
                        before.version()
                                .withBody(packed)
                                .withAttributes(old -> old.withTags(Map.of())));
        assertThat(at.metadata.size(List.of(at.bucket))).isEqualTo(size);
        assertThat(at.inlineVersions(Long.MAX_VALUE))
                .extracting(StoredVersion::key)
                .containsExactly("new");
        assertThat(at.objects.stream().mapToInt(task -> task.rows("ij").size()).sum()).isEqualTo(2);
        assertThat(at.events)
                .filteredOn(ObjectCommitted.class::isInstance)
                .hasSize(3)
                .allMatch(event ->
                        ((ObjectCommitted) event).version().body() instanceof Inline inline
                                && inline.ciphertext().size() == 0);
    }

    @Test
    void aVersionThatIsPackedDuringTheScanDoesNotHideTheOthers(@TempDir Path directory) {
        var one = new PackFixture(directory, 1);
        List.of("a", "b", "c").forEach(key -> one.put(key, one.inline(), 0));
        var moves = one.repack(one.inlineVersions(Long.MAX_VALUE)).iterator();
        Runnable packOldest = () -> one.apply(0, moves.next());
        MapStore store = one.objects.getFirst().store;

        store.beforeLookup = packOldest;
        assertThat(one.metadata.inlineVersions(0, Long.MAX_VALUE, Bytes.EMPTY, 1).versions())
                .isEmpty();
        store.beforeLookup = packOldest;
        assertThat(one.metadata.oldestInline(0, Long.MAX_VALUE)).isNotEqualTo(Bytes.EMPTY);
        packOldest.run();
        assertThat(one.metadata.oldestInline(0, Long.MAX_VALUE)).isEqualTo(Bytes.EMPTY);
    }

    @Test
    void repeatedStaleLateAndInvalidRelocationsChangeNothing() {
        at.put("key", at.inline(), 0);
        List<StoredVersion> found = at.inlineVersions(Long.MAX_VALUE);
        List<RelocateData> expired = at.repack(found);
        at.advance(61);
        List<RelocateData> winner = at.repack(found);
        List<RelocateData> loser = at.repack(found);

        assertThat(rejection(expired.getFirst())).isEqualTo(Rejection.LEASE_EXPIRED);
        for (ObjectBody invalid :
                List.of(
                        at.pack(1).getFirst(),
                        at.inline(),
                        new Streamed(List.of(Given.stream(7, 17))))) {
            assertThat(rejection(found.getFirst().relocateTo(at.command(), invalid)))
                    .isEqualTo(Rejection.INVALID_ARGUMENT);
        }
        at.metadata.relocate(winner);
        assertThat(at.metadata.relocate(winner)).containsExactly(new ObjectAccepted());
        assertThat(rejection(loser.getFirst())).isEqualTo(Rejection.PRECONDITION_FAILED);
        assertThat(at.current("key").version().body()).isEqualTo(winner.getFirst().body());
        at.purge("key");
        assertThat(rejection(loser.getFirst())).isEqualTo(Rejection.NO_SUCH_VERSION);
        assertThat(at.events).filteredOn(DataRelocated.class::isInstance).hasSize(1);
    }

    @Test
    void aPackMergedSoonAfterItsCommitsIsDeletedAfterTheGracePeriod() {
        StreamId first = at.putPack("a", "b");
        StreamId second = at.putPack("c");
        assertThat(at.candidates(SMALL)).containsExactly(first, second);

        at.compact(List.of(first, second));

        assertThat(at.candidates(SMALL)).containsExactly(packOf("a"));
        at.advance(14);
        assertThat(at.deleted).isEmpty();
        at.advance(5);
        assertThat(at.deleted).containsExactlyInAnyOrder(first, second);
        assertThat(at.chunks.rows("M")).hasSize(3);
    }

    @Test
    void aPackCompactedLaterStaysForLogExportsUntilTheWindowEndsOrIsTrimmed() {
        StreamId first = at.putPack("a");
        StreamId second = at.putPack("b");
        at.advance(20);
        at.compact(List.of(first));
        at.advance(290);
        at.compact(List.of(second));
        assertThat(at.sweep()).isEmpty();

        at.advance(20);
        assertThat(at.deleted).containsExactly(first);
        trim();
        assertThat(at.sweep()).containsExactlyInAnyOrder(first, second);
    }

    @Test
    void aPackWaitsForTheCommitOfEveryEntryUntilItsLeaseEnds() {
        List<Packed> late = at.pack(2);
        List<Packed> never = at.pack(2);
        at.put("a", late.get(0), 0);
        at.put("b", never.get(0), 0);
        at.purge("a");
        at.purge("b");
        trim();
        at.advance(59);
        assertThat(at.deleted).isEmpty();

        at.put("c", late.get(1), 0);
        at.advance(5);

        assertThat(at.deleted).containsExactly(never.get(0).pack());
        assertThat(at.put("d", never.get(1), 0)).isInstanceOf(ObjectRejected.class);
    }

    @Test
    void anEntryThatWasNeverCommittedIsPurgedAfterTheLease() {
        Packed entry = at.pack(2).getFirst();
        at.put("a", entry, 0);
        assertThat(at.candidates(PURGE)).isEmpty();
        at.advance(61);
        assertThat(at.candidates(PURGE)).containsExactly(entry.pack());
    }

    @Test
    void aCompactionThatStoppedHalfwayIsDueAgain() {
        StreamId pack = at.putPack("a", "b");
        at.sweep();
        at.metadata.relocate(at.repack(at.metadata.packMembers(List.of(pack)).subList(0, 1)));
        assertThat(at.candidates(PURGE)).isEmpty();
        at.advance(2);
        assertThat(at.candidates(PURGE)).containsExactly(pack);
    }

    @Test
    void garbageIsDueOnceItHasLeftTheHistoryOrIsTrimmed() {
        StreamId sparse = at.putPack("a", "b", "c");
        at.putPack("d", "e", "f");
        at.delete("a");
        at.delete("b");
        at.delete("d");
        at.advance(299);
        assertThat(at.candidates(GARBAGE)).isEmpty();
        at.advance(2);
        assertThat(at.candidates(GARBAGE)).containsExactly(sparse);
        assertThat(at.metadata.packMembers(List.of(sparse)))
                .extracting(StoredVersion::key)
                .containsExactly("c");

        at.delete("e");
        assertThat(at.candidates(GARBAGE)).containsExactly(sparse);
        trim();
        assertThat(at.candidates(GARBAGE)).containsExactly(sparse, packOf("f"));
    }

    @Test
    void aPurgeEmptiesEveryPackWithACopyAndKeepsTheHistoryOfItsNeighbours() {
        StreamId former = at.putPack("secret", "live", "deleted");
        at.advance(20);
        long thenMs = at.nowMs;
        at.delete("deleted");
        at.compact(List.of(former));
        StreamId latest = packOf("secret");

        at.purge("secret");
        assertThat(at.candidates(PURGE)).containsExactly(latest);
        at.compact(List.of(latest));
        at.advance(20);

        assertThat(at.deleted).containsExactlyInAnyOrder(former, latest);
        assertThat(at.candidates(PURGE)).isEmpty();
        assertThat(asOf("deleted", thenMs).version().body().firstStream())
                .isEqualTo(packOf("live"));
    }

    @Test
    void aPackWhoseOnlyMemberIsPurgedIsDeletedAtOnce() {
        StreamId live = at.putPack("live");
        StreamId deleted = at.putPack("deleted");
        at.delete("deleted");
        at.advance(1);

        at.purge("live");
        at.purge("deleted");

        assertThat(at.sweep()).containsExactlyInAnyOrder(live, deleted);
        assertThat(at.chunks.rows("MP")).isEmpty();
    }

    /**
     * What happens to the old pack between a move and the command of a restore that it overtook.
     */
    enum OldPack {
        STAYS,
        EXPIRES,
        IS_RELEASED_BY_A_PURGE_STEP
    }

    @ParameterizedTest
    @EnumSource(OldPack.class)
    void aRestoreFollowsARelocationThatOvertookIt(OldPack fate, @TempDir Path directory) {
        StreamId old = at.putPack("key");
        long thenMs = at.nowMs;
        at.delete("key");
        at.advance(5);

        restore(
                Point.at(thenMs),
                () -> {
                    at.compact(List.of(old));
                    switch (fate) {
                        case STAYS -> at.advance(10);
                        case EXPIRES -> at.advance(20);
                        case IS_RELEASED_BY_A_PURGE_STEP -> at.backUp();
                    }
                    assertThat(at.sweep().contains(old)).isEqualTo(fate != OldPack.STAYS);
                });
        at.advance(400);

        assertThat(packOf("key")).isNotIn(at.deleted);
        assertThat(at.replay(directory, PackFixture.MINUTE_MS, "o"))
                .isEqualTo(at.objects.stream().map(task -> task.rows("o")).toList());
    }

    @Test
    void aRestoreFollowsAVersionThatMovedIntoAStreamAndWasDeleted() {
        var rules = new BucketRules(1, BucketVersioning.ENABLED, false, null);
        at.broadcast(() -> new ApplyBucketRules(at.command(), at.bucket, rules, null, null));
        StreamId old = at.putPack("key");
        long thenMs = at.nowMs;
        var version = new StoredVersion(at.bucket, "key", at.current("key"), 0);
        var streamed = new Streamed(List.of(Given.stream(7, PackFixture.ENTRY_BYTES)));
        at.delete("key");

        restore(
                Point.at(thenMs),
                () -> {
                    at.metadata.relocate(List.of(version.relocateTo(at.command(), streamed)));
                    at.metadata.execute(
                            new DeleteObject(
                                    at.command(),
                                    at.bucket,
                                    "key",
                                    new Always(),
                                    at.nowMs,
                                    version.row().name(),
                                    false));
                    at.advance(20);
                    assertThat(at.deleted).containsExactly(old);
                });

        assertThat(at.current("key").version().body().firstStream())
                .isEqualTo(streamed.firstStream());
    }

    @Test
    void theRestoreOfASnapshotFollowsARelocationThatOvertookIt() {
        StreamId old = at.putPack("key");
        Point snapshot = Point.of(new Clones(at.metadata).snapshot(at.bucket, "s", 0));
        at.delete("key");

        restore(
                snapshot,
                () -> {
                    at.compact(List.of(old));
                    at.advance(20);
                    assertThat(at.deleted).containsExactly(old);
                });
        at.advance(400);

        assertThat(packOf("key")).isNotIn(at.deleted);
    }

    /** Restores the only key. The race runs once, between its lookup and its command. */
    private void restore(Point to, Runnable race) {
        var hasRaced = new AtomicBoolean();
        Runnable once =
                () -> {
                    if (!hasRaced.getAndSet(true)) {
                        race.run();
                    }
                };
        assertThat(TestRestore.run(at.restore(to, once)))
                .extracting(RestoreStep::outcome)
                .containsExactly(RestoreStep.Outcome.MADE);
    }

    @Test
    void historyFollowsABodyIntoAStream() {
        at.put("key", at.inline(), 0);
        long thenMs = at.nowMs;
        at.metadata.execute(
                new TagObject(at.command(), at.bucket, "key", null, Map.of("a", "b"), thenMs));
        var streamed = new Streamed(List.of(Given.stream(7, PackFixture.ENTRY_BYTES)));

        at.metadata.relocate(
                List.of(
                        at.inlineVersions(Long.MAX_VALUE)
                                .getFirst()
                                .relocateTo(at.command(), streamed)));
        at.delete("key");

        assertThat(asOf("key", thenMs).version().body()).isEqualTo(streamed);
    }

    @Test
    void aLargePackIsListedAndMovedInPagesAndItsRowStaysSmall() {
        String[] keys =
                IntStream.range(0, 1_100).mapToObj(i -> i + "x".repeat(200)).toArray(String[]::new);
        StreamId pack = at.putPack(keys);
        at.sweep();
        assertThat(at.chunks.rows("t").values()).singleElement().asString().hasSizeLessThan(400);

        assertThat(at.metadata.packMembers(List.of(pack)))
                .extracting(StoredVersion::key)
                .containsExactlyInAnyOrder(keys);
        at.compact(List.of(pack));
        at.advance(20);
        assertThat(at.deleted).containsExactly(pack);
    }

    private void trim() {
        at.broadcast(() -> new TrimHistory(at.command(), 0, "test"));
    }

    private StreamId packOf(String key) {
        return ((Packed) at.current(key).version().body()).pack();
    }

    private ObjectRow asOf(String key, long timeMs) {
        return requireNonNull(at.metadata.findAsOf(at.bucket, key, timeMs).row());
    }

    private Rejection rejection(RelocateData command) {
        return ((ObjectRejected) at.metadata.relocate(List.of(command)).getFirst()).reason();
    }
}
