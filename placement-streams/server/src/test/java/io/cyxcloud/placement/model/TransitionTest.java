package io.cyxcloud.placement.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.bucket.LifecycleFilter;
import io.cyxcloud.events.bucket.LifecycleRule;
import io.cyxcloud.events.bucket.LifecycleRule.AfterDays;
import io.cyxcloud.events.bucket.LifecycleTransition;
import io.cyxcloud.events.bucket.TransitionMinimum;
import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectCommand.ApplyBucketRules;
import io.cyxcloud.events.object.ObjectCommand.CommitPart;
import io.cyxcloud.events.object.ObjectCommand.CompleteUpload;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.ExpireVersion;
import io.cyxcloud.events.object.ObjectCommand.PutAnnotation;
import io.cyxcloud.events.object.ObjectCommand.RelocateData;
import io.cyxcloud.events.object.ObjectCommand.RewrapKeys;
import io.cyxcloud.events.object.ObjectCommand.StartUpload;
import io.cyxcloud.events.object.ObjectEvent.DataRelocated;
import io.cyxcloud.events.object.PartReference;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.StreamSlice;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.StoredVersion;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.restore.RestoreStep;
import io.cyxcloud.placement.restore.Undeletion;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests transitions with the real scan, decider and garbage collection. A day lasts a minute. */
class TransitionTest {
    private static final LifecycleFilter ANY_SIZE = new LifecycleFilter(null, Map.of(), 0L, null);
    private static final LifecycleTransition TO_GLACIER =
            new LifecycleTransition("GLACIER", 5, null, 0);
    private static final LifecycleRule CURRENT =
            new LifecycleRule(
                    "c", true, ANY_SIZE, false, null, 0, 0, 0, List.of(TO_GLACIER), List.of());
    private static final LifecycleRule EXPIRY =
            new LifecycleRule(
                    "e", true, ANY_SIZE, false, new AfterDays(5), 0, 0, 0, List.of(), List.of());

    private PackFixture at;
    private long revision;

    @BeforeEach
    void open(@TempDir Path directory) {
        at = new PackFixture(directory);
    }

    @Test
    void aRenameKeepsTheBytesOfEveryKindOfBodyAfterTheirLeasesEnded() {
        rules(BucketVersioning.UNVERSIONED, CURRENT);
        at.putPack("packed");
        at.put("inline", at.inline(), 0);
        Streamed streamed = at.streamed();
        at.put("streamed", streamed.withLease(at.nowMs + PackFixture.LEASE_MS), 0);
        assertThat(due()).isEmpty();
        at.advance(90);

        List<StoredVersion> due = due();
        assertThat(due).hasSize(3);
        for (StoredVersion one : due) {
            RelocateData rename = move(one, one.row().version().body());
            assertThat(at.metadata.relocate(List.of(rename, rename)))
                    .allMatch(ObjectAccepted.class::isInstance);
            assertThat(at.current(one.key()).version())
                    .isEqualTo(
                            one.row()
                                    .version()
                                    .withAttributes(old -> old.withStorageClass("GLACIER")));
        }
        assertThat(at.events).noneMatch(DataRelocated.class::isInstance);
        assertThat(due()).isEmpty();
        at.advance(400);
        assertThat(at.sweep()).isEmpty();
    }

    @Test
    void aCopyThatIsNeverCommittedIsCollectedAndTheNextAttemptSucceeds() {
        Streamed old = putDue("k");
        Streamed lost = at.streamed();
        at.advance(120);
        assertThat(at.sweep()).containsExactly(lost.firstStream());
        assertThat(at.current("k").version().body()).isEqualTo(old);

        Streamed copy = at.streamed();
        assertThat(at.metadata.execute(move(due().getFirst(), copy)))
                .isInstanceOf(ObjectAccepted.class);
        assertThat(at.current("k").version().body()).isEqualTo(copy);
        assertThat(at.current("k").version().attributes().storageClass()).isEqualTo("GLACIER");
        at.advance(120);
        assertThat(at.sweep()).as("the history keeps the old stream").hasSize(1);
        at.advance(240);
        assertThat(at.sweep()).containsExactlyInAnyOrder(lost.firstStream(), old.firstStream());
    }

    @Test
    void anUndeletedMultipartVersionKeepsItsPartsAndIsRewrappedAndMoved(@TempDir Path directory) {
        rules(BucketVersioning.ENABLED);
        Streamed old = at.streamed();
        StreamManifest stream = old.streams().getFirst();
        UploadId upload = Given.upload(1);
        var part = UploadPart.ofOneStream(1, Given.etag(1), at.nowMs, Map.of(), stream);
        at.metadata.execute(
                new StartUpload(at.command(), at.bucket, "k", upload, Given.TEMPLATE, at.nowMs));
        at.metadata.execute(new CommitPart(at.command(), at.bucket, "k", upload, part, false));
        at.metadata.execute(
                new CompleteUpload(
                        at.command(),
                        at.bucket,
                        "k",
                        upload,
                        upload.version(),
                        List.of(new PartReference(1, Given.etag(1))),
                        new Always(),
                        at.nowMs,
                        null,
                        RequestOrigin.UNKNOWN,
                        Bytes.EMPTY));
        ObjectRow before = at.current("k");
        at.metadata.execute(
                new DeleteObject(
                        at.command(), at.bucket, "k", new Always(), 1, before.name(), false));
        at.advance(290);
        assertThat(at.undelete(at.bucket, "k", Undeletion.Scope.since(0, true), () -> {}))
                .singleElement()
                .matches(RestoreStep::changes);
        at.advance(400);
        assertThat(at.sweep()).isEmpty();

        rules(BucketVersioning.ENABLED, CURRENT);
        var key = new WrappedKey("newer", stream.key().wrapped(), stream.key().noncePrefix());
        ExactVersion stored = move(due().getFirst(), old).version();
        at.metadata.execute(
                new RewrapKeys(at.command(), at.bucket, "k", stored, List.of(key), null));
        var copy = new Streamed(List.of(at.streamed().streams().getFirst().withKey(key)));
        assertThat(at.metadata.execute(move(due().getFirst(), copy)))
                .isInstanceOf(ObjectAccepted.class);
        at.advance(400);
        assertThat(at.sweep()).containsExactly(old.firstStream());
        ObjectRow after =
                Objects.requireNonNull(at.metadata.find(at.bucket, "k", before.name()).row());
        assertThat(after.version().content()).isEqualTo(before.version().content().withBody(copy));
        assertThat(at.replay(directory, PackFixture.MINUTE_MS, "Uov"))
                .isEqualTo(at.objects.stream().map(task -> task.rows("Uov")).toList());
    }

    @Test
    void aPurgeReachesBothLocations() {
        Streamed old = putDue("k");
        Streamed copy = at.streamed();
        at.metadata.execute(move(due().getFirst(), copy));

        at.purge("k");
        at.backUp();

        assertThat(at.sweep()).containsExactlyInAnyOrder(old.firstStream(), copy.firstStream());
    }

    @Test
    void aTransitionOfACopyLeavesItsSourceAndBothRemainPurgeable() {
        StreamManifest source = putDue("source").streams().getFirst();
        var slice = new StreamSlice(1, at.nowMs, 0, source.lengthBytes(), false);
        at.put("copy", new Streamed(List.of(source.withSlice(slice))), 0);
        at.advance(10);
        StreamManifest moved =
                at.streamed().streams().getFirst().withKey(source.key()).withSlice(slice);
        StoredVersion copy =
                due().stream().filter(one -> one.key().equals("copy")).findFirst().orElseThrow();

        assertThat(at.metadata.execute(move(copy, new Streamed(List.of(moved)))))
                .isInstanceOf(ObjectAccepted.class);
        at.advance(600);
        assertThat(at.sweep()).isEmpty();
        assertThat(at.current("source").version().attributes().storageClass()).isEqualTo("COMPACT");

        at.purge("copy");
        at.backUp();
        assertThat(at.sweep()).containsExactly(moved.stream());
        at.purge("source");
        at.backUp();
        assertThat(at.sweep()).containsExactlyInAnyOrder(moved.stream(), source.stream());
    }

    @Test
    void aTransitionIsRejectedIfTheRulesTheVersionOrItsKeyChanged() {
        Streamed old = putDue("k");
        StoredVersion found = due().getFirst();
        assertRejected(move(found, old).asTransitionTo("DEEP_ARCHIVE"));

        WrappedKey key = old.dataKeys().getFirst();
        var rewrapped = new WrappedKey("newer", key.wrapped(), key.noncePrefix());
        at.metadata.execute(
                new RewrapKeys(
                        at.command(),
                        at.bucket,
                        "k",
                        move(found, old).version(),
                        List.of(rewrapped),
                        null));
        assertRejected(
                move(
                        found,
                        new Streamed(List.of(at.streamed().streams().getFirst().withKey(key)))));

        rules(BucketVersioning.UNVERSIONED);
        assertRejected(move(found, at.streamed()));

        rules(BucketVersioning.UNVERSIONED, CURRENT);
        at.put("k", at.streamed(), 0);
        assertRejected(move(found, at.streamed()));
        assertThat(at.current("k").version().attributes().storageClass()).isEqualTo("COMPACT");
    }

    @Test
    void aPermanentDeletionPrecedesATransition() {
        var _ = putDue("k");
        rules(BucketVersioning.UNVERSIONED, CURRENT, EXPIRY);
        assertThat(due()).isEmpty();
        expire("k");
        assertThat(at.metadata.object(at.bucket, "k")).isEmpty();
    }

    @Test
    void aTransitionPrecedesADeleteMarker() {
        Streamed body = putDue("k");
        rules(BucketVersioning.ENABLED, CURRENT, EXPIRY);
        expire("k");
        assertThat(at.metadata.object(at.bucket, "k")).isPresent();

        at.metadata.execute(move(due().getFirst(), body));
        expire("k");
        assertThat(at.metadata.object(at.bucket, "k")).isEmpty();
    }

    @Test
    void noncurrentVersionsCountFromTheirSuccessorAndSpareTheNewest() {
        var action = new LifecycleTransition("GLACIER", 20, null, 1);
        rules(
                BucketVersioning.ENABLED,
                new LifecycleRule(
                        "n", true, ANY_SIZE, false, null, 0, 0, 0, List.of(), List.of(action)));
        at.put("k", at.inline(), 0);
        at.put("k", at.inline(), 0);
        at.advance(25);
        at.put("k", at.inline(), 0);
        at.delete("k");
        assertThat(due()).extracting(one -> one.row().sequence()).containsExactly(1L);
        at.advance(25);
        assertThat(due()).extracting(one -> one.row().sequence()).containsExactly(2L, 1L);

        due().forEach(one -> at.metadata.execute(move(one, one.row().version().body())));
        assertThat(due()).isEmpty();

        rules(
                BucketVersioning.ENABLED,
                new LifecycleRule(
                        "n",
                        true,
                        ANY_SIZE,
                        false,
                        null,
                        21,
                        0,
                        0,
                        List.of(),
                        List.of(TO_GLACIER)));
        assertThat(due()).as("the third version has expired").isEmpty();
    }

    @Test
    void theScanPagesThroughEveryPrefixAndPackMembersReportTheirClass() {
        List<LifecycleRule> rules = new ArrayList<>();
        for (String prefix : List.of("a", "\uffee", "\ud83d\ude00")) {
            rules.add(
                    new LifecycleRule(
                            prefix,
                            true,
                            new LifecycleFilter(prefix, Map.of(), 0L, null),
                            false,
                            null,
                            0,
                            0,
                            0,
                            List.of(TO_GLACIER),
                            List.of()));
        }
        rules(BucketVersioning.UNVERSIONED, rules.toArray(LifecycleRule[]::new));
        List<String> keys = new ArrayList<>();
        for (int i = 0; i < 450; i++) {
            keys.add(rules.get(i % 3).id() + i);
            at.put(keys.getLast(), at.inline(), 0);
        }
        StreamId pack = at.putPack("a", "b");
        keys.add("a");
        at.advance(10);

        assertThat(due()).extracting(StoredVersion::key).containsExactlyInAnyOrderElementsOf(keys);
        assertThat(at.metadata.packMembers(List.of(pack)))
                .extracting(one -> one.key() + " " + one.dueClass())
                .containsExactlyInAnyOrder("a GLACIER", "b null");
    }

    @Test
    void anAnnotationInThePackOfADueVersionDoesNotMove() {
        rules(BucketVersioning.UNVERSIONED, CURRENT);
        List<Packed> entries = at.pack(2);
        at.put("k", entries.getFirst(), 0);
        var id = new VersionId(at.command().value());
        var text = new Annotation(id, "a", "e", at.nowMs, "COMPACT", Map.of(), entries.getLast());
        at.metadata.execute(
                new PutAnnotation(
                        at.command(),
                        at.bucket,
                        "k",
                        null,
                        at.current("k").id(),
                        text,
                        null,
                        false));
        at.advance(10);

        List<StoredVersion> members = at.metadata.packMembers(List.of(entries.getFirst().pack()));

        assertThat(members)
                .extracting(one -> one.row().isAnnotation() + " " + one.dueClass())
                .containsExactlyInAnyOrder("false GLACIER", "true null");
        StoredVersion annotation =
                members.stream().filter(one -> one.row().isAnnotation()).findFirst().orElseThrow();
        assertRejected(annotation.relocateTo(at.command(), text.body()).asTransitionTo("GLACIER"));
    }

    @Test
    void changedRulesAreIndexedInSlicesAndPassesVisitOnlyDueKeys(@TempDir Path directory) {
        for (int i = 0; i < 1_200; i++) {
            at.put("k" + i, at.inline(), 0);
        }
        var late =
                new LifecycleRule(
                        "l",
                        true,
                        ANY_SIZE,
                        false,
                        new AfterDays(900),
                        0,
                        0,
                        0,
                        List.of(),
                        List.of());
        rules(BucketVersioning.UNVERSIONED, late);
        assertThat(at.objects).allMatch(task -> task.rows("O").size() == 500);
        rules(BucketVersioning.UNVERSIONED, late, CURRENT); // in the middle of the pass
        at.objects.forEach(FoldTask::restart);
        at.advance(1);
        at.advance(1);

        long before = at.objects.getFirst().store.rowsRead();
        assertThat(due()).isEmpty();
        assertThat(at.served.object(0).lifecycleScan().step(at.nowMs).finished()).isTrue();
        assertThat(at.objects.getFirst().store.rowsRead() - before).isLessThan(10);
        at.advance(10);
        assertThat(due()).hasSize(1_200);
        assertThat(at.replay(directory, PackFixture.HORIZON_MS, "JOV"))
                .isEqualTo(at.objects.stream().map(task -> task.rows("JOV")).toList());

        rules(BucketVersioning.UNVERSIONED);
        at.delete("k999");
        at.advance(1);
        assertThat(at.objects).allMatch(task -> task.rows("JOV").isEmpty());
    }

    @Test
    void pagesContinueWithinAKeyThatHasManyVersions() {
        var action = new LifecycleTransition("GLACIER", 5, null, 40);
        rules(
                BucketVersioning.ENABLED,
                new LifecycleRule(
                        "n", true, ANY_SIZE, false, null, 0, 0, 0, List.of(), List.of(action)));
        for (int i = 0; i < 150; i++) {
            at.put("k", at.inline(), 0);
        }
        at.advance(10);

        assertThat(due()).hasSize(109).doesNotHaveDuplicates();
    }

    private Streamed putDue(String key) {
        rules(BucketVersioning.UNVERSIONED, CURRENT);
        Streamed body = at.streamed();
        at.put(key, body, 0);
        at.advance(10);
        return body;
    }

    private void rules(BucketVersioning versioning, LifecycleRule... all) {
        var rules = new BucketRules(++revision, versioning, false, null);
        var lifecycle =
                new Lifecycle(
                        List.of(all),
                        TransitionMinimum.ALL_STORAGE_CLASSES_128K,
                        PackFixture.MINUTE_MS);
        at.broadcast(() -> new ApplyBucketRules(at.command(), at.bucket, rules, lifecycle, null));
    }

    private List<StoredVersion> due() {
        List<StoredVersion> due = new ArrayList<>();
        for (int partition = 0; partition < PackFixture.OBJECT_PARTITIONS; partition++) {
            Bytes cursor = Bytes.EMPTY;
            do {
                var page = at.metadata.dueTransitions(partition, at.nowMs, cursor);
                due.addAll(page.versions());
                cursor = page.next();
            } while (cursor.size() > 0);
        }
        return due;
    }

    private RelocateData move(StoredVersion version, ObjectBody to) {
        return version.relocateTo(at.command(), to)
                .asTransitionTo(Objects.requireNonNull(version.dueClass()));
    }

    private void expire(String key) {
        at.metadata.execute(new ExpireVersion(at.command(), at.bucket, key, null));
    }

    private void assertRejected(RelocateData command) {
        assertThat(at.metadata.execute(command)).isInstanceOf(ObjectRejected.class);
    }
}
