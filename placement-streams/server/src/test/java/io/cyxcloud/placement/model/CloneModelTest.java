package io.cyxcloud.placement.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectCommand.ApplyBucketRules;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.FenceBucket;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.object.ObjectCommand.PurgeObject;
import io.cyxcloud.events.object.ObjectCommand.PutAnnotation;
import io.cyxcloud.events.object.ObjectCommand.RelocateData;
import io.cyxcloud.events.object.ObjectCommand.RestoreFromSnapshot;
import io.cyxcloud.events.object.ObjectCommand.TagObject;
import io.cyxcloud.events.object.ObjectCommand.TrimHistory;
import io.cyxcloud.events.object.ObjectCommand.UnfenceBucket;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.AnnotationsChanged;
import io.cyxcloud.events.object.ObjectEvent.ObjectCommitted;
import io.cyxcloud.events.object.ObjectEvent.SharedSizeChanged;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.DeletionId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamSlice;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName.NullVersion;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.placement.api.query.CompactionReason;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ListedVersion;
import io.cyxcloud.placement.api.query.ObjectPage;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectWritten;
import io.cyxcloud.placement.api.query.ObjectReply.PartitionFenced;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.query.VersionPage;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.clone.CloneCollector;
import io.cyxcloud.placement.clone.Clones;
import io.cyxcloud.placement.restore.RestoreStep;
import io.cyxcloud.placement.restore.Undeletion;
import io.cyxcloud.testkit.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs random changes on a family of buckets, snapshots and forks, and compares each with a map.
 * Exactly the streams and packs that some member can reach must survive.
 */
final class CloneModelTest {
    private static final List<String> KEYS = List.of("a", "d/1", "d/2", "e/1", "f");

    private record Content(
            WrappedKey dataKey,
            long sizeBytes,
            Map<String, String> tags,
            @Nullable WrappedKey annotation) {}

    private final long seed = Seeds.next();
    private final Random random = new Random(seed);
    private final PackFixture at;
    private final Map<BucketId, BucketVersioning> versioning = new HashMap<>();
    private final Clones clones;
    private final Map<BucketId, SortedMap<String, Content>> model = new LinkedHashMap<>();
    private final Map<BucketId, BucketId> sources = new HashMap<>();
    private final List<RelocateData> delayed = new ArrayList<>();
    private final Set<StreamId> written = new HashSet<>();
    private final Set<BucketId> deleted = new LinkedHashSet<>();
    private int revision;

    CloneModelTest(@TempDir Path directory) {
        at = new PackFixture(directory);
        clones = new Clones(at.metadata);
        model.put(at.bucket, new TreeMap<>());
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 2, 4, 8})
    void everyMemberKeepsExactlyItsOwnObjects(int finalPartitionCount) {
        var growth = new RandomGrowth(at, random);
        for (int step = 0; step < 250; step++) {
            if (finalPartitionCount > PackFixture.OBJECT_PARTITIONS) {
                switch (step) {
                    case 60 -> growth.begin(finalPartitionCount);
                    case 140 -> growth.switchOver();
                    case 200 -> growth.prune();
                    default -> growth.step();
                }
            }
            at.repeatsEvents = random.nextInt(4) == 0;
            step(pick(members(false)), pick(KEYS));
            if (step % 10 == 0) {
                assertThat(at.sweep()).as("seed %d", seed).noneMatch(reachable()::contains);
            }
        }
        assertOnlyReachableDataStays();

        members(true).forEach(this::remove);
        while (!model.isEmpty()) {
            remove(pick(members(false)));
            assertOnlyReachableDataStays();
        }
        assertThat(at.objects)
                .as("seed %d", seed)
                .allMatch(task -> task.rows("ABDTUabegijklmovw").isEmpty());
        assertThat(at.metadata.size(List.of(at.bucket)))
                .as("seed %d", seed)
                .isEqualTo(StoredSize.NONE);
    }

    private void step(BucketId bucket, String key) {
        SortedMap<String, Content> objects = objects(bucket);
        Content old = objects.get(key);
        switch (random.nextInt(23)) {
            case 0, 1, 2, 3, 4 -> put(bucket, key, body());
            case 5, 6 -> {
                run(
                        new DeleteObject(
                                at.command(), bucket, key, new Always(), at.nowMs, null, false));
                objects.remove(key);
            }
            case 7, 8 -> {
                if (old != null) {
                    change(bucket, key, old);
                }
            }
            case 9 -> copy(pick(List.copyOf(model.keySet())), bucket, key);
            case 10, 11 -> cloned(clones.snapshot(bucket, "s" + at.nowMs, 0), bucket, bucket);
            case 12 -> {
                BucketId from = pick(List.copyOf(model.keySet()));
                BucketId source = from.isSnapshot() ? sourceOf(from) : from;
                if (members(false).size() < 4) {
                    cloned(
                            clones.fork(source, from.isSnapshot() ? from : null, "fork"),
                            source,
                            from);
                }
            }
            case 13, 14 -> {
                BucketId id = pick(List.copyOf(model.keySet()));
                if (id.isSnapshot() || (snapshotsOf(id).isEmpty() && members(false).size() > 1)) {
                    remove(id);
                }
            }
            case 15 -> purge(bucket, key);
            case 16 -> {
                for (BucketId snapshot : snapshotsOf(bucket)) {
                    Content past = objects(snapshot).get(key);
                    if (past != null) {
                        var restore =
                                new RestoreFromSnapshot(
                                        at.command(),
                                        bucket,
                                        key,
                                        snapshot,
                                        objects.containsKey(key) ? "*" : null,
                                        RequestOrigin.UNKNOWN);
                        if (versioning.get(bucket) == BucketVersioning.SUSPENDED
                                && hasOlderNullVersion(bucket, key)) {
                            assertThat(at.metadata.execute(restore))
                                    .isInstanceOf(ObjectRejected.class);
                        } else {
                            run(restore);
                            objects.put(key, past);
                        }
                    }
                }
            }
            case 17, 18 -> deleteAndUndelete(bucket, key);
            case 19 -> {
                if (snapshotsOf(bucket).isEmpty()) {
                    deleteAndUndelete(bucket);
                }
            }
            default -> maintain(bucket);
        }
    }

    private boolean hasOlderNullVersion(BucketId bucket, String key) {
        return at.metadata.find(bucket, key, new NullVersion()).row() != null
                && at.metadata.object(bucket, key).filter(ObjectRow::nullVersion).isEmpty();
    }

    private void deleteAndUndelete(BucketId bucket, String key) {
        if (objects(bucket).containsKey(key)) {
            run(new DeleteObject(at.command(), bucket, key, new Always(), at.nowMs, null, false));
            undelete(bucket, key, Undeletion.Scope.since(0, false));
        }
    }

    /** The collector may drop the fork while its bucket is deleted. */
    private void deleteAndUndelete(BucketId bucket) {
        SortedMap<String, Content> objects = objects(bucket);
        var scope = Undeletion.Scope.since(at.nowMs + 1, true);
        remove(bucket);
        if (random.nextBoolean()) {
            at.advance(20);
            collect();
        }
        at.broadcast(() -> new UnfenceBucket(at.command(), bucket, new DeletionId(bucket.value())));
        model.put(bucket, objects);
        KEYS.forEach(key -> undelete(bucket, key, scope));
    }

    private void undelete(BucketId bucket, String key, Undeletion.Scope scope) {
        assertThat(at.undelete(bucket, key, scope, () -> {}))
                .as("seed %d", seed)
                .allMatch(RestoreStep::changes);
    }

    private void maintain(BucketId bucket) {
        switch (random.nextInt(8)) {
            case 0 -> delayed.addAll(at.repack(at.inlineVersions(at.nowMs)));
            case 1 ->
                    delayed.addAll(
                            at.repack(
                                    at.metadata.packMembers(
                                            at.candidates(CompactionReason.SMALL))));
            case 2 -> {
                at.metadata.relocate(delayed);
                delayed.clear();
            }
            case 3 -> at.advance(random.nextBoolean() ? 20 : 320);
            case 4 -> at.broadcast(() -> new TrimHistory(at.command(), 0, "test"));
            case 5 -> { // A task continues from its rows alone, as after a truncation of the log.
                at.objects.forEach(FoldTask::restart);
                at.chunks.restart();
            }
            case 6 -> {
                var rules =
                        new BucketRules(
                                ++revision,
                                pick(List.of(BucketVersioning.ENABLED, BucketVersioning.SUSPENDED)),
                                false,
                                null);
                at.broadcast(() -> new ApplyBucketRules(at.command(), bucket, rules, null, null));
                versioning.put(bucket, rules.versioning());
            }
            default -> collect();
        }
        delayed.forEach(move -> written.add(move.body().firstStream()));
    }

    private ObjectBody body() {
        ObjectBody body =
                switch (random.nextInt(3)) {
                    case 0 -> at.inline();
                    case 1 -> at.pack(1).getFirst();
                    default -> at.streamed();
                };
        Optional.ofNullable(body.firstStream()).ifPresent(written::add);
        return body;
    }

    private void put(BucketId bucket, String key, ObjectBody body) {
        assertThat(at.put(bucket, key, body, 0))
                .as("seed %d", seed)
                .isInstanceOf(ObjectWritten.class);
        objects(bucket)
                .put(
                        key,
                        new Content(
                                body.dataKeys().getFirst(), body.lengthBytes(), Map.of(), null));
    }

    private void change(BucketId bucket, String key, Content old) {
        if (random.nextBoolean()) {
            Map<String, String> tags = Map.of("at", Long.toString(at.nowMs));
            run(new TagObject(at.command(), bucket, key, null, tags, at.nowMs));
            objects(bucket)
                    .put(key, new Content(old.dataKey(), old.sizeBytes(), tags, old.annotation()));
        } else {
            var note =
                    new Annotation(
                            new VersionId(at.command().value()),
                            "note",
                            "e",
                            at.nowMs,
                            "COMPACT",
                            Map.of(),
                            body());
            run(
                    new PutAnnotation(
                            at.command(),
                            bucket,
                            key,
                            null,
                            at.metadata.object(bucket, key).orElseThrow().id(),
                            note,
                            null,
                            false));
            objects(bucket)
                    .put(
                            key,
                            new Content(
                                    old.dataKey(),
                                    old.sizeBytes(),
                                    old.tags(),
                                    note.body().dataKeys().getFirst()));
        }
    }

    private void copy(BucketId from, BucketId to, String key) {
        at.advance(1);
        ObjectRow row = at.metadata.object(from, pick(KEYS)).orElse(null);
        if (row != null && row.version().body() instanceof Streamed(var streams)) {
            put(
                    to,
                    key,
                    new Streamed(
                                    List.of(
                                            streams.getFirst()
                                                    .withSlice(
                                                            new StreamSlice(
                                                                    at.nowMs,
                                                                    at.nowMs,
                                                                    0,
                                                                    row.version().sizeBytes(),
                                                                    false))))
                            .withLease(0));
        }
    }

    /** Purges a key, and then also in the deleted relatives that this has left alone. */
    private void purge(BucketId bucket, String key) {
        Map<BucketId, Long> purgedMs = new LinkedHashMap<>();
        deleted.stream()
                .filter(one -> !model.containsKey(one))
                .forEach(one -> purgedMs.put(one, at.metadata.purgedMs(one, key)));
        List<BucketId> allowed =
                purgedMs.keySet().stream().filter(_ -> random.nextBoolean()).toList();
        sendPurge(bucket, key, allowed);
        purgedMs.forEach((one, beforeMs) -> {
            if (at.metadata.purgedMs(one, key) == beforeMs) {
                sendPurge(one, key, List.of());
            } else {
                assertThat(allowed).as("seed %d", seed).contains(one);
            }
        });
        objects(bucket).remove(key);
        snapshotsOf(bucket).forEach(snapshot -> objects(snapshot).remove(key));
        for (int partition = 0; partition < at.layout(0).count(); partition++) {
            assertThat(
                            at.metadata
                                    .keyUses(
                                            partition,
                                            List.of(at.inline().key().kekId()),
                                            Bytes.EMPTY)
                                    .uses())
                    .as("data keys, seed %d", seed)
                    .filteredOn(use -> use.key().equals(key))
                    .noneMatch(use -> use.bucket().visible().equals(bucket))
                    // A deleted bucket keeps only what it has retained for its forks.
                    .allMatch(use -> use.bucket().isRetained() || model.containsKey(use.bucket()));
        }
    }

    private void sendPurge(BucketId bucket, String key, List<BucketId> relatives) {
        at.metadata.execute(
                new PurgeObject(
                        at.command(),
                        bucket,
                        key,
                        null,
                        "test",
                        false,
                        RequestOrigin.UNKNOWN,
                        relatives));
    }

    private void cloned(BucketId id, BucketId source, BucketId like) {
        model.put(id, new TreeMap<>(objects(like)));
        sources.put(id, source);
    }

    private void remove(BucketId id) {
        if (id.isSnapshot()) {
            clones.drop(sourceOf(id), id);
        } else {
            versions(id)
                    .forEach(one ->
                            run(
                                    new DeleteObject(
                                            at.command(),
                                            id,
                                            one.key(),
                                            new Always(),
                                            at.nowMs,
                                            one.name(),
                                            false)));
            long inheritedCount = 0;
            for (int partition = 0; partition < at.layout(0).count(); partition++) {
                var fence = new FenceBucket(at.command(), id, new DeletionId(id.value()));
                var fenced = (PartitionFenced) at.execute(partition, fence);
                assertThat(fenced.empty()).as("seed %d", seed).isTrue();
                inheritedCount += fenced.inheritedCount();
            }
            assertThat(inheritedCount).as("seed %d", seed).isZero();
            deleted.add(id);
        }
        model.remove(id);
    }

    private void collect() {
        var collector = new CloneCollector(clones, fork -> model.containsKey(fork.id()));
        for (int pass = 0; collector.run(at.nowMs).hasMore(); pass++) {
            assertThat(pass).as("seed %d", seed).isLessThan(10);
        }
    }

    private void assertOnlyReachableDataStays() {
        at.advance(30);
        collect();
        at.advance(400);
        Set<StreamId> kept = new HashSet<>(written);
        kept.removeAll(at.sweep());
        assertThat(kept).as("seed %d", seed).isEqualTo(reachable());
        members(false).forEach(this::assertSize);
    }

    /** Quotas read the size, and usage statements and SQL add up the events. */
    private void assertSize(BucketId bucket) {
        Map<Integer, Long> shared = new HashMap<>();
        Map<VersionId, Long> committed = new HashMap<>();
        Map<VersionId, Long> annotations = new HashMap<>();
        for (ObjectEvent event : at.events) {
            switch (event.bucket().equals(bucket) ? event : null) {
                case SharedSizeChanged e -> shared.put(e.partition(), e.sizeBytes());
                case ObjectCommitted e -> committed.put(e.version().id(), e.version().sizeBytes());
                case AnnotationsChanged e -> annotations.put(e.version(), e.totalBytes());
                case null, default -> {}
            }
        }
        long sizeBytes = shared.values().stream().mapToLong(Long::longValue).sum();
        for (ListedVersion one : versions(bucket)) {
            ObjectRow row = at.metadata.find(bucket, one.key(), one.name()).row();
            if (row != null) {
                sizeBytes +=
                        committed.getOrDefault(row.id(), 0L)
                                + annotations.getOrDefault(row.id(), 0L);
            }
        }
        assertThat(at.metadata.size(List.of(bucket)).sizeBytes())
                .as("seed %d", seed)
                .isEqualTo(sizeBytes);
    }

    /** Compares every member with the model, and returns the streams that they refer to. */
    private Set<StreamId> reachable() {
        Set<StreamId> streams = new HashSet<>();
        model.forEach((id, expected) -> {
            Map<String, Content> found = new TreeMap<>();
            KEYS.forEach(key ->
                    at.metadata
                            .object(id, key)
                            .ifPresent(row -> found.put(key, read(id, key, row, streams))));
            assertThat(found).as("seed %d", seed).isEqualTo(expected);
            List<ListedVersion> versions =
                    versions(id).stream().filter(one -> !one.deleteMarker()).toList();
            versions.forEach(one ->
                    read(
                            id,
                            one.key(),
                            Objects.requireNonNull(
                                    at.metadata.find(id, one.key(), one.name()).row()),
                            streams));
            assertThat(versions.stream().filter(ListedVersion::latest).map(ListedVersion::key))
                    .as("seed %d", seed)
                    .containsExactlyElementsOf(expected.keySet());
            assertThat(at.metadata.size(List.of(id)).objectCount())
                    .as("seed %d", seed)
                    .isEqualTo(versions.size());
            assertThat(list(id))
                    .as("seed %d", seed)
                    .isEqualTo(
                            expected.keySet().stream()
                                    .map(key -> key.replaceFirst("/.*", "/"))
                                    .distinct()
                                    .toList());
        });
        return streams;
    }

    private Content read(BucketId id, String key, ObjectRow row, Set<StreamId> streams) {
        Optional<ObjectBody> note =
                at.metadata.annotations(id, key, row, "note").orElseThrow().stream()
                        .map(one -> one.annotation().body())
                        .findFirst();
        for (ObjectBody body :
                Stream.concat(Stream.of(row.version().body()), note.stream()).toList()) {
            if (body instanceof Inline inline) {
                assertThat(inline.ciphertext().size()).isPositive();
            } else {
                streams.add(body.firstStream());
            }
        }
        return new Content(
                PackFixture.dataKey(row),
                row.version().sizeBytes(),
                row.version().attributes().tags(),
                note.map(body -> body.dataKeys().getFirst()).orElse(null));
    }

    private List<String> list(BucketId id) {
        List<String> found = new ArrayList<>();
        ObjectPage page = ObjectPage.EMPTY;
        do {
            page = at.metadata.list(new ListQuery(id, "", "/", page.nextStartAfter(), 1));
            page.entries().forEach(one -> found.add(one.key()));
            found.addAll(page.commonPrefixes());
        } while (page.truncated());
        return found;
    }

    private List<ListedVersion> versions(BucketId id) {
        List<ListedVersion> found = new ArrayList<>();
        VersionPage page = VersionPage.EMPTY;
        do {
            page =
                    at.metadata.versions(
                            new VersionsQuery(
                                    id, "", "", page.nextKeyMarker(), page.nextVersionMarker(), 3));
            found.addAll(page.entries());
        } while (page.truncated());
        return found;
    }

    private void run(ForKey command) {
        assertThat(at.metadata.execute(command))
                .as("seed %d", seed)
                .isNotInstanceOf(ObjectRejected.class);
    }

    private List<BucketId> members(boolean snapshots) {
        return model.keySet().stream().filter(id -> id.isSnapshot() == snapshots).toList();
    }

    private List<BucketId> snapshotsOf(BucketId bucket) {
        return members(true).stream().filter(id -> sourceOf(id).equals(bucket)).toList();
    }

    private BucketId sourceOf(BucketId id) {
        return Objects.requireNonNull(sources.get(id));
    }

    private SortedMap<String, Content> objects(BucketId id) {
        return Objects.requireNonNull(model.get(id));
    }

    private <T> T pick(List<T> options) {
        return options.get(random.nextInt(options.size()));
    }
}
