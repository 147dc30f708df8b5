package io.cyxcloud.placement.model;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.events.object.Encryption.KmsEncryption;
import io.cyxcloud.events.object.Grant;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.ObjectCommand.ApplyBucketRules;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.DeleteAnnotation;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.PutAnnotation;
import io.cyxcloud.events.object.ObjectCommand.RewrapKeys;
import io.cyxcloud.events.object.ObjectCommand.SetObjectAcl;
import io.cyxcloud.events.object.ObjectCommand.SetObjectLegalHold;
import io.cyxcloud.events.object.ObjectCommand.SetObjectRetention;
import io.cyxcloud.events.object.ObjectCommand.TagObject;
import io.cyxcloud.events.object.ObjectCommand.UpdateEncryption;
import io.cyxcloud.events.object.ObjectEvent.AnnotationsChanged;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.Permission;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.object.WriteMethod;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.LockMode;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.Retention;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.placement.api.query.CompactionReason;
import io.cyxcloud.placement.api.query.KeyUse;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.PackMember;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.query.StoredVersion;
import io.cyxcloud.placement.api.query.VersionPage;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.api.row.AnnotationRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.clone.Clones;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.restore.Point;
import io.cyxcloud.placement.restore.RestoreStep;
import io.cyxcloud.placement.restore.RestoreStep.Outcome;
import io.cyxcloud.placement.restore.TestRestore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The texts of annotations are packed, rewrapped, collected and purged like object data. */
final class AnnotationLifetimeTest {
    private static final KmsEncryption NAMED = new KmsEncryption("named", "", false);
    private static final long WINDOW_MINUTES = PackFixture.HORIZON_MS / PackFixture.MINUTE_MS;

    private final PackFixture at;
    private boolean mayAnnotate = true;

    AnnotationLifetimeTest(@TempDir Path directory) {
        at = new PackFixture(directory);
        at.put("k", at.streamed(), 0);
    }

    @Test
    void aBaselineHasTheTotalSize() throws IOException {
        annotate("a", at.inline());
        annotate("b", at.inline());
        assertThat(BaselineEventsTest.objectEvents(at))
                .filteredOn(AnnotationsChanged.class::isInstance)
                .extracting("totalBytes")
                .containsExactly(((AnnotationsChanged) at.events.getLast()).totalBytes());
    }

    @Test
    void anAuditMustLookUpOnlyVersionsWithStreamsOrAnnotations() {
        at.put("inline", at.inline(), 0);
        at.put("streamed", at.streamed(), 0);
        StreamId pack = at.putPack("k", "p", "q");
        annotate("a", at.streamed());
        List<PackMember> packed = new ArrayList<>();
        List<String> others = new ArrayList<>();
        for (int partition = 0; partition < PackFixture.OBJECT_PARTITIONS; partition++) {
            VersionPage page = VersionPage.EMPTY;
            do {
                var query =
                        new VersionsQuery(
                                at.bucket,
                                "",
                                "",
                                page.nextKeyMarker(),
                                page.nextVersionMarker(),
                                1);
                var stored = at.metadata.storedVersions(partition, query);
                packed.addAll(stored.packed());
                page = stored.others();
                page.entries().forEach(one -> others.add(one.key()));
            } while (page.truncated());
        }

        assertThat(others).containsExactlyInAnyOrder("k", "streamed");
        assertThat(packed)
                .allMatch(one -> one.pack().equals(pack))
                .allMatch(
                        one -> at.metadata.find(at.bucket, one.key(), one.version()).row() != null)
                .extracting(PackMember::key)
                .containsExactlyInAnyOrder("p", "q");
    }

    @Test
    void inlineTextsLeaveTheLogAndFollowCompaction() {
        ObjectVersion version = at.current("k").version();
        Inline text = at.inline();
        annotate("a", text);
        annotate("b", at.inline());
        assertThat(body("a")).isEqualTo(text);
        assertThat(at.events)
                .filteredOn(AnnotationsChanged.class::isInstance)
                .hasSize(2)
                .allMatch(event -> event.equals(((AnnotationsChanged) event).withoutInlineBytes()));

        List<StoredVersion> inline = at.inlineVersions(Long.MAX_VALUE);
        assertThat(inline).hasSize(2).allMatch(one -> one.row().isAnnotation());
        assertThat(at.metadata.relocate(at.repack(inline))).containsOnly(new ObjectAccepted());
        assertThat(at.inlineVersions(Long.MAX_VALUE)).isEmpty();
        StreamId first = location("a");
        delete("b");
        at.compact(List.of(first));
        at.advance(2 * WINDOW_MINUTES);

        assertThat(at.deleted).containsExactly(first);
        assertThat(body("a").dataKeys()).isEqualTo(text.dataKeys());
        assertThat(at.current("k").version()).isEqualTo(version);
    }

    @Test
    void textsAreCollectedWhenReplacedDeletedOrLeftWithoutTheirVersion() {
        List<StreamId> early = List.of(annotate("a", at.streamed()), annotate("b", packed()));
        List<StreamId> late = List.of(annotate("a", packed()), annotate("c", at.streamed()));
        annotate("d", at.inline());
        delete("b");
        at.advance(WINDOW_MINUTES - 30);
        assertThat(at.deleted).isEmpty();
        at.advance(90);
        assertThat(at.deleted).containsExactlyInAnyOrderElementsOf(early);

        at.put("k", at.streamed(), 0);
        at.advance(WINDOW_MINUTES + 60);

        assertThat(at.deleted).containsAll(late);
        assertThat(at.inlineVersions(Long.MAX_VALUE)).isEmpty();
        assertThat(uses()).hasSize(1);
        assertThat(at.metadata.size(List.of(at.bucket))).isEqualTo(new StoredSize(1, 400));
    }

    @Test
    void aPurgeCoversExistingDeletedAndRelocatedTextsAtOnce() {
        List<StreamId> all = new ArrayList<>(List.of(annotate("moved", packed())));
        at.compact(all);
        all.add(location("moved"));
        for (int i = 0; i < 2; i++) {
            all.add(annotate("streamed", at.streamed()));
            all.add(annotate("packed", packed()));
        }
        annotate("inline", at.inline());
        List<Packed> shared = at.pack(2);
        annotate("shared", shared.getFirst());
        at.put("other", shared.getLast(), 0);
        var version = new ExactVersion(at.current("k").sequence(), at.current("k").id());

        assertThat(at.metadata.execute(Given.purge(at.command(), at.bucket, "k", version)))
                .isInstanceOf(ObjectAccepted.class);
        StreamId sharedPack = shared.getFirst().pack();
        assertThat(at.candidates(CompactionReason.PURGE)).containsExactly(sharedPack);
        at.compact(List.of(sharedPack));
        at.advance(30);

        assertThat(at.deleted).containsAll(all).contains(sharedPack);
        assertThat(uses()).extracting(KeyUse::key).containsExactly("other");
    }

    @Test
    void rotationAndEncryptionUpdatesCoverEveryText() {
        annotate("inline", at.inline());
        annotate("packed", packed());
        at.advance(WINDOW_MINUTES + 60); // History rows keep the old key.
        List<KeyUse> uses = uses();
        List<WrappedKey> keys = uses.stream().flatMap(use -> use.keys().stream()).toList();
        assertThat(keys).hasSize(3);

        at.metadata.rewrap(
                uses.stream()
                        .map(use ->
                                new RewrapKeys(
                                        at.command(),
                                        at.bucket,
                                        "k",
                                        requireNonNull(use.version()),
                                        under("new", use.keys()),
                                        null))
                        .toList());
        assertThat(uses()).isEmpty();
        assertThat(update(at.current("k").version().body().dataKeys()))
                .isInstanceOf(ObjectRejected.class);
        assertThat(update(keys)).isInstanceOf(ObjectAccepted.class);

        assertThat(rows(null))
                .hasSize(2)
                .allSatisfy(row -> {
                    assertThat(row.encryption()).isEqualTo(NAMED);
                    assertThat(row.annotation().body().dataKeys())
                            .extracting(WrappedKey::kekId)
                            .containsExactly("named");
                });
        assertThat(((Inline) body("inline")).ciphertext().size()).isPositive();
        assertThat(put("stale", at.inline())).isInstanceOf(ObjectRejected.class);
    }

    @Test
    void aTextIsRejectedAfterItsLease() {
        Packed text = packed();
        at.advance(90);
        var commit =
                new CommitObject(
                        at.command(),
                        at.bucket,
                        "copy",
                        at.current("k").withBody(Given.inline(1, 400)).version(),
                        new Always(),
                        WriteMethod.COPY,
                        0,
                        List.of(annotation("a", text)),
                        RequestOrigin.UNKNOWN,
                        null);

        assertThat(List.of(put("a", text), at.metadata.execute(commit)))
                .extracting(reply -> ((ObjectRejected) reply).reason())
                .containsOnly(Rejection.LEASE_EXPIRED);
    }

    @Test
    void aRestoreBringsBackTheTextsOfItsTimeAndKeepsThem() {
        Inline inline = at.inline();
        annotate("inline", inline);
        StreamId streamed = annotate("streamed", at.streamed());
        StreamId pack = annotate("packed", packed());
        annotate("deleted earlier", at.inline());
        delete("deleted earlier");
        long thenMs = at.nowMs;
        StreamId later = annotate("streamed", at.streamed());
        annotate("added", at.inline());
        at.delete("k");
        at.advance(60);

        assertThat(restore(thenMs, () -> at.compact(List.of(pack)))).containsExactly(Outcome.MADE);
        assertThat(restore(thenMs, () -> {})).isEmpty();
        at.advance(3 * WINDOW_MINUTES);

        assertThat(rows(null)).hasSize(3);
        assertThat(body("inline")).isEqualTo(inline);
        assertThat(location("streamed")).isEqualTo(streamed);
        List<StreamId> restored = List.of(streamed, location("packed"));
        assertThat(at.deleted).contains(pack, later).doesNotContainAnyElementsOf(restored);
        at.delete("k");
        at.advance(2 * WINDOW_MINUTES);
        assertThat(at.deleted).containsAll(restored);
    }

    @Test
    void aRestoreUndoesADeletionAndEachTextKeepsTheKeyThatWrapsIt() {
        annotate("deleted", at.inline());
        annotate("rewrapped", packed());
        long thenMs = at.nowMs;
        delete("deleted");
        assertThat(update(uses().stream().flatMap(use -> use.keys().stream()).toList()))
                .isInstanceOf(ObjectAccepted.class);

        assertThat(restore(thenMs, () -> {})).containsExactly(Outcome.MADE);

        assertThat(rows("deleted").getFirst().encryption()).isNull();
        assertThat(rows("rewrapped").getFirst().encryption()).isEqualTo(NAMED);
        assertThat(body("rewrapped").dataKeys())
                .extracting(WrappedKey::kekId)
                .containsExactly("named");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRestoreOfAnnotationsKeepsTheCurrentGrantsAndLocks(boolean fromSnapshot) {
        at.broadcast(() ->
                new ApplyBucketRules(
                        at.command(),
                        at.bucket,
                        new BucketRules(1, BucketVersioning.ENABLED, true, null),
                        null,
                        null));
        grant("revoked");
        Point then =
                fromSnapshot
                        ? Point.of(new Clones(at.metadata).snapshot(at.bucket, "s", 0))
                        : Point.at(at.nowMs);
        grant("reader");
        var retention = Retention.withoutEventHold(LockMode.COMPLIANCE, 2 * at.nowMs);
        at.metadata.execute(
                new SetObjectRetention(
                        at.command(), at.bucket, "k", null, retention, false, at.nowMs));
        at.metadata.execute(
                new SetObjectLegalHold(at.command(), at.bucket, "k", null, true, at.nowMs));
        ObjectAttributes locked = at.current("k").version().attributes();
        assertThat(locked.retention()).isEqualTo(retention);
        assertThat(locked.legalHold()).isTrue();

        for (int round = 0; round < 2; round++) {
            annotate("added", at.inline());
            TestRestore.run(at.restore(then, () -> {}));
            assertThat(rows(null)).isEmpty();
            assertThat(at.current("k").version().attributes()).isEqualTo(locked);
        }

        // Another upload with the same ETag must not pass its grants to the past object.
        ObjectVersion other =
                at.current("k")
                        .version()
                        .withIdentity(
                                new ObjectIdentity(new VersionId(at.command().value()), at.nowMs))
                        .withBody(at.streamed());
        at.metadata.execute(
                CommitObject.withoutAnnotations(at.command(), at.bucket, "k", other, new Always()));
        annotate("added", at.inline());
        TestRestore.run(at.restore(then, () -> {}));
        assertThat(at.current("k").version().attributes())
                .isEqualTo(
                        new ObjectAttributes(
                                locked.storageClass(),
                                locked.headers(),
                                locked.userMetadata(),
                                locked.tags(),
                                null,
                                false,
                                Acl.ofOwner("o"),
                                locked.encryption(),
                                false));
    }

    private void grant(String reader) {
        var acl = new Acl("o", List.of(new Grant(reader, Permission.READ)));
        at.metadata.execute(
                new SetObjectAcl(
                        at.command(), at.bucket, "k", null, at.current("k").id(), acl, at.nowMs));
    }

    @Test
    void aReplayRepeatsARestoreWhateverItsOwnWindow(@TempDir Path directory) {
        annotate("a", at.inline());
        long thenMs = at.nowMs;
        at.delete("k");
        at.advance(60);
        assertThat(restore(thenMs, () -> {})).containsExactly(Outcome.MADE);

        assertThat(at.replay(directory, PackFixture.MINUTE_MS, "oajk"))
                .isEqualTo(at.objects.stream().map(task -> task.rows("oajk")).toList());
    }

    @Test
    void aRestoreFailsIfATextLeavesTheHistoryBeforeItsCommit() {
        at.put("k", at.inline(), 0);
        annotate("a", at.inline());
        long thenMs = at.nowMs;
        at.delete("k");

        assertThat(restore(thenMs, () -> at.advance(WINDOW_MINUTES + 60)))
                .containsExactly(Outcome.IMPOSSIBLE);
        assertThat(at.metadata.object(at.bucket, "k")).isEmpty();
    }

    @Test
    void purgingAnotherVersionRemovesPastAnnotationsButSparesRestoredOnes() {
        StreamId streamed = annotate("streamed", at.streamed());
        StreamId pack = annotate("packed", packed());
        ObjectRow original = at.current("k");
        long thenMs = at.nowMs;
        at.put("k", at.streamed(), 0);
        var other = new ExactVersion(0, at.current("k").id());
        assertThat(restore(thenMs, () -> {})).containsExactly(Outcome.MADE);

        assertThat(at.metadata.execute(Given.purge(at.command(), at.bucket, "k", other)))
                .isInstanceOf(ObjectAccepted.class);

        assertThat(at.metadata.annotationsAsOf(at.bucket, "k", original, thenMs))
                .hasValue(List.of());
        at.advance(2 * WINDOW_MINUTES);
        assertThat(at.deleted).doesNotContain(streamed, pack);
    }

    @Test
    void annotationsCountForEveryCloneThatHasThem() {
        at.broadcast(() ->
                new ApplyBucketRules(
                        at.command(),
                        at.bucket,
                        new BucketRules(1, BucketVersioning.ENABLED, false, null),
                        null,
                        null));
        annotate("a", at.inline());
        StoredSize annotated = at.metadata.size(List.of(at.bucket));
        ObjectRow original = at.current("k");
        at.put("k", at.streamed(), 0);
        deleteVersion(at.current("k")); // The annotated version is current again.
        Clones clones = new Clones(at.metadata);
        BucketId fork = clones.fork(at.bucket, null, "fork");
        BucketId snapshot = clones.snapshot(at.bucket, "s", 0);
        assertThat(at.metadata.size(List.of(fork))).isEqualTo(annotated);

        at.metadata.execute(
                new TagObject(at.command(), fork, "k", null, Map.of("a", "b"), at.nowMs));
        assertThat(at.metadata.size(List.of(fork))).isEqualTo(annotated);
        deleteVersion(original);
        assertThat(at.metadata.size(List.of(at.bucket)))
                .isEqualTo(new StoredSize(0, annotated.sizeBytes()));
        at.purge("k");
        assertThat(at.metadata.size(List.of(at.bucket, snapshot))).isEqualTo(StoredSize.NONE);
    }

    private void deleteVersion(ObjectRow row) {
        at.metadata.execute(
                new DeleteObject(
                        at.command(), at.bucket, "k", new Always(), at.nowMs, row.name(), false));
    }

    @Test
    void aRestoreSkipsAnAnnotatedObjectWithoutThePermission() {
        annotate("a", at.inline());
        long thenMs = at.nowMs;
        at.delete("k");
        mayAnnotate = false;

        assertThat(restore(thenMs, () -> {})).containsExactly(Outcome.IMPOSSIBLE);
    }

    private List<Outcome> restore(long timeMs, Runnable race) {
        return TestRestore.run(
                        at.restore(Point.at(timeMs), race),
                        "",
                        (_, _, annotations, _) -> mayAnnotate || annotations.isEmpty(),
                        false)
                .stream()
                .map(RestoreStep::outcome)
                .toList();
    }

    private Packed packed() {
        return at.pack(1).getFirst();
    }

    private Annotation annotation(String name, ObjectBody body) {
        return new Annotation(
                new VersionId(at.command().value()),
                name,
                "etag",
                at.nowMs,
                "COMPACT",
                Map.of(),
                body);
    }

    private ObjectReply put(String name, ObjectBody body) {
        return at.metadata.execute(
                new PutAnnotation(
                        at.command(),
                        at.bucket,
                        "k",
                        null,
                        at.current("k").id(),
                        annotation(name, body),
                        null,
                        false));
    }

    private void annotate(String name, Inline body) {
        assertThat(put(name, body)).isInstanceOf(ObjectAccepted.class);
    }

    private StreamId annotate(String name, ObjectBody body) {
        assertThat(put(name, body)).isInstanceOf(ObjectAccepted.class);
        return location(name);
    }

    private void delete(String name) {
        at.metadata.execute(
                new DeleteAnnotation(
                        at.command(),
                        at.bucket,
                        "k",
                        null,
                        at.current("k").id(),
                        name,
                        false,
                        at.nowMs));
    }

    private ObjectReply update(List<WrappedKey> keys) {
        return at.metadata.execute(
                new UpdateEncryption(
                        at.command(),
                        at.bucket,
                        "k",
                        null,
                        at.current("k").id(),
                        NAMED,
                        under("named", keys),
                        at.nowMs));
    }

    private static List<WrappedKey> under(String kekId, List<WrappedKey> keys) {
        return keys.stream()
                .map(key -> new WrappedKey(kekId, key.wrapped(), key.noncePrefix()))
                .toList();
    }

    private List<AnnotationRow> rows(@Nullable String name) {
        return at.metadata.annotations(at.bucket, "k", at.current("k"), name).orElseThrow();
    }

    private ObjectBody body(String name) {
        return rows(name).getFirst().annotation().body();
    }

    private StreamId location(String name) {
        return requireNonNull(body(name).firstStream());
    }

    private List<KeyUse> uses() {
        List<String> kekIds =
                Stream.of(at.inline().key(), Given.stream(1, 400).key())
                        .map(WrappedKey::kekId)
                        .distinct()
                        .toList();
        return IntStream.range(0, PackFixture.OBJECT_PARTITIONS)
                .mapToObj(partition -> at.metadata.keyUses(partition, kekIds, Bytes.EMPTY).uses())
                .flatMap(List::stream)
                .toList();
    }
}
