package io.cyxcloud.admin;

import static io.cyxcloud.testkit.metadata.GrowingPlacement.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.bucket.BucketCommand.SetBucketVersioning;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectCommand.AnnounceWrite;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.RewrapKeys;
import io.cyxcloud.events.object.ObjectCommand.StartUpload;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectTemplate;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.BucketReply.BucketRejected;
import io.cyxcloud.placement.api.query.KeyUse;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ListedObject;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectWritten;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.client.HistoryTrim;
import io.cyxcloud.placement.client.RoutedMetadata;
import io.cyxcloud.placement.client.routing.Partitions;
import io.cyxcloud.placement.clone.CloneCollector;
import io.cyxcloud.placement.clone.Clones;
import io.cyxcloud.testkit.metadata.GrowingPlacement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * A client with the old partition count starts a call at each step of a growth, which then ends
 * within that call.
 */
class GrowthRoutingTest {
    private static final BucketId BUCKET = new BucketId(new UUID(1, 1));
    private static final ListQuery ALL = new ListQuery(BUCKET, "", "", "", 100);

    /** One key of each partition after the growth, in order. */
    private static final List<String> KEYS =
            IntStream.range(0, 4).mapToObj(GrowthRoutingTest::keyIn).toList();

    private static final String MOVED = KEYS.getLast();

    @Test
    void listsEachKeyOnce() {
        inEveryRace(at ->
                assertThat(at.begin().list(ALL).entries())
                        .extracting(ListedObject::key)
                        .isEqualTo(KEYS));
    }

    @Test
    void countsEachKeyOnceInAStaleRead() {
        inEveryRace(at ->
                assertThat(
                                at.begin()
                                        .staleOk()
                                        .versions(new VersionsQuery(BUCKET, "", "", "", null, 100))
                                        .entries())
                        .hasSameSizeAs(KEYS));
    }

    @Test
    void readsAndWritesAMovedKey() {
        inEveryRace(at -> {
            List<Long> endsMs = at.client.history().endsMs();
            assertThat(at.begin().hasChangedSince(BUCKET, MOVED, endsMs)).isFalse();
            at.put(id(), MOVED);
            assertThat(at.finish().hasChangedSince(BUCKET, MOVED, endsMs)).isTrue();
        });
    }

    @Test
    void findsAMovedClaim() {
        inEveryRace(at -> {
            CommandId write = id();
            at.client.execute(
                    new AnnounceWrite(id(), BUCKET, MOVED, write, true, 1, RequestOrigin.UNKNOWN));
            at.put(write, MOVED);
            assertThat(at.begin().isClaimed(BUCKET, MOVED)).isTrue();
        });
    }

    @Test
    void executesAllOfABatch() {
        inEveryRace(at -> {
            List<RewrapKeys> batch = new ArrayList<>();
            for (String key : KEYS) {
                ObjectRow row = at.client.object(BUCKET, key).orElseThrow();
                batch.add(
                        new RewrapKeys(
                                id(),
                                BUCKET,
                                key,
                                new ExactVersion(row.sequence(), row.id()),
                                List.of(dataKey("new", row.id().value())),
                                null));
            }
            assertThat(at.begin().rewrap(batch)).hasOnlyElementsOfType(ObjectAccepted.class);
        });
    }

    @Test
    void anAscendingScanMissesNoKey() {
        inEveryRace(at -> {
            Metadata client = at.begin();
            List<KeyUse> found = new ArrayList<>();
            for (int partition = 0; client.hasObjectPartition(partition); partition++) {
                found.addAll(client.keyUses(partition, List.of("old"), Bytes.EMPTY).uses());
            }
            assertThat(found).extracting(KeyUse::key).containsAll(KEYS);
        });
    }

    @Test
    void rulesReachEveryPartition() {
        inEveryRace(at -> {
            at.begin()
                    .execute(
                            new SetBucketVersioning(
                                    id(),
                                    "b",
                                    BucketVersioning.ENABLED,
                                    1,
                                    BUCKET,
                                    RequestOrigin.UNKNOWN));
            Metadata grown = at.finish();
            assertThat(KEYS).allMatch(key -> grown.find(BUCKET, key, null).versioned());
        });
    }

    @Test
    void aTrimReachesEveryPartition() {
        inEveryRace(at -> {
            KEYS.forEach(at::delete);
            assertThat(at.client.listDeleted(ALL, 0, false).entries()).hasSameSizeAs(KEYS);
            HistoryTrim.append(at.begin(), Duration.ZERO, "test");
            assertThat(at.finish().listDeleted(ALL, 0, false).entries()).isEmpty();
        });
    }

    /** Only the fence sees an upload. A fence that was left behind would reject the snapshot. */
    @Test
    void aMovedUploadKeepsItsBucket() {
        inEveryRace(at -> {
            KEYS.forEach(at::delete);
            at.client.execute(
                    new StartUpload(
                            id(),
                            BUCKET,
                            MOVED,
                            new UploadId(new UUID(0, 1)),
                            new ObjectTemplate(ObjectAttributes.DEFAULT, null, null),
                            1));
            assertThat(at.begin().deleteBucket("b", RequestOrigin.UNKNOWN))
                    .isEqualTo(new BucketRejected(Rejection.BUCKET_NOT_EMPTY, "b"));
            assertThat(new Clones(at.finish()).snapshot(BUCKET, "s", 0)).isNotNull();
        });
    }

    @Test
    void aSnapshotIsWholeAndCanBeDropped() {
        inEveryRace(at -> {
            BucketId snapshot = new Clones(at.begin()).snapshot(BUCKET, "s", 0);
            Metadata grown = at.finish();
            assertThat(KEYS).allMatch(key -> grown.object(snapshot, key).isPresent());
            var clones = new Clones(grown);
            assertThat(new CloneCollector(clones, _ -> true).run(0).snapshotCount()).isOne();
            clones.drop(BUCKET, snapshot);
        });
    }

    @Test
    void newStreamsAvoidTheNewPartitionsUntilTheSwitch() {
        var at = new Race(0, Integer.MAX_VALUE);
        assertThat(at.begin().newStreamId(new UUID(0, 3)).pinnedPartition()).isEqualTo(1);
        assertThat(at.finish().object(BUCKET, MOVED)).isPresent();
        assertThat(at.client.newStreamId(new UUID(0, 3)).pinnedPartition()).isEqualTo(3);
    }

    /** The races run concurrently, because a paused client mostly sleeps. */
    private static void inEveryRace(Consumer<Race> check) {
        Map<String, Future<?>> races = new LinkedHashMap<>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int steps : IntStream.range(0, GrowingPlacement.STEP_COUNT).toArray()) {
                for (int requests : List.of(0, 1, 2, 3, 5, 7, 10, 12, 15, 18)) {
                    races.put(
                            steps + " steps, " + requests + " requests",
                            threads.submit(() -> check.accept(new Race(steps, requests))));
                }
            }
        }
        races.forEach(
                (name, race) -> assertThatCode(race::get).as(name).doesNotThrowAnyException());
    }

    private static String keyIn(int partition) {
        return IntStream.range(0, 100)
                .mapToObj(i -> partition + "-" + i)
                .filter(key -> Partitions.of(BUCKET, key, 4) == partition)
                .findFirst()
                .orElseThrow();
    }

    private static WrappedKey dataKey(String kekId, UUID version) {
        return new WrappedKey(
                kekId,
                Bytes.EMPTY,
                Bytes.ofHex("%016x".formatted(version.getMostSignificantBits())));
    }

    private static final class Race {
        private final GrowingPlacement growth = new GrowingPlacement();
        private final Metadata client =
                new RoutedMetadata(growth, growth, GrowingPlacement.DEADLINE);
        private final int stepCount;
        private final int requestCount;

        Race(int stepCount, int requestCount) {
            this.stepCount = stepCount;
            this.requestCount = requestCount;
            client.execute(new CreateBucket(id(), "b", BUCKET, "owner", "", 1));
            KEYS.forEach(key -> put(id(), key));
            assertThat(client.list(ALL).entries()).hasSameSizeAs(KEYS);
        }

        Metadata begin() {
            growth.begin(stepCount, requestCount);
            return client;
        }

        Metadata finish() {
            growth.finish();
            return client;
        }

        void put(CommandId id, String key) {
            var body = new ObjectBody.Inline(dataKey("old", id.value()), Bytes.ofHex("00"), 1);
            var version =
                    new ObjectVersion(
                            new ObjectIdentity(new VersionId(id.value()), 1),
                            ObjectContent.withoutParts("e", Map.of(), body),
                            ObjectAttributes.DEFAULT);
            assertThat(
                            client.execute(
                                    CommitObject.withoutAnnotations(
                                            id, BUCKET, key, version, new Always())))
                    .isInstanceOf(ObjectWritten.class);
        }

        void delete(String key) {
            client.execute(new DeleteObject(id(), BUCKET, key, new Always(), 1, null, false));
        }
    }
}
