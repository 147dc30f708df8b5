package io.cyxcloud.jobs.packing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.bucket.LifecycleFilter;
import io.cyxcloud.events.bucket.LifecycleRule;
import io.cyxcloud.events.bucket.LifecycleTransition;
import io.cyxcloud.events.bucket.TransitionMinimum;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectCommand.ApplyBucketRules;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.PurgeObject;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.PackLabel;
import io.cyxcloud.events.object.PackShape;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.StreamSlice;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.api.StreamCopier;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.pack.PackEntry;
import io.cyxcloud.ingest.pack.PackStore;
import io.cyxcloud.jobs.engine.JobStore;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.BucketState;
import io.cyxcloud.s3.protocol.core.Regions;
import io.cyxcloud.s3.protocol.core.StorageClasses;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs passes over the real metadata, with a data path that moves no bytes. */
class TransitionPassTest {
    private static final OptionalInt MAIN = OptionalInt.empty();
    private static final BucketId BUCKET = new BucketId(new UUID(0, 1));
    private static final PackerConfig CONFIG =
            new PackerConfig(
                    Duration.ZERO,
                    Duration.ofSeconds(1),
                    Duration.ZERO,
                    Duration.ofSeconds(1),
                    4 << 20,
                    Regions.of("us-east-1"),
                    StorageClasses.of(Map.of("GLACIER", "COMPACT")));

    private final InMemoryPlacement placement = new InMemoryPlacement();
    private final Metadata metadata = withoutPackMembers(placement.metadata());
    private final PackerCounts counts = new PackerCounts();
    private final FakeDataPath path = new FakeDataPath();
    private TransitionSlots slots = new TransitionSlots(1, () -> 1);
    private long revision;

    @Test
    void pausesOnlyWhileRequestsAreSlow() {
        assertThat(TransitionSlots.pauseNanos(100, 1)).isZero();
        assertThat(TransitionSlots.pauseNanos(100, 0.8)).isEqualTo(25);
        assertThat(TransitionSlots.pauseNanos(100, 0.01)).isEqualTo(100);
    }

    @Test
    void manyExpiringKeysAreNoWork() {
        setRule(new LifecycleRule.AfterDays(1), List.of());
        for (int i = 0; i < 800; i++) {
            put("k" + i, new Inline(key(), Bytes.copyOf(new byte[16]), 0));
        }
        assertThat(TransitionPass.hasWork(metadata, MAIN)).isFalse();
    }

    @Test
    void namesThatShareAClassAreOnlyRenamed() throws IOException {
        Map<String, ObjectBody> bodies = putEveryKind();
        assertThat(TransitionPass.hasWork(metadata, MAIN)).isFalse();
        transitionTo("STANDARD_IA");
        assertThat(TransitionPass.hasWork(metadata, MAIN)).isTrue();

        run();

        assertThat(TransitionPass.hasWork(metadata, MAIN)).isFalse();
        bodies.forEach((key, body) -> {
            assertThat(current(key).attributes().storageClass()).isEqualTo("STANDARD_IA");
            assertThat(current(key).body()).isEqualTo(body);
        });
        assertThat(counts.versions().sum()).isEqualTo(4);
        assertThat(counts.bytes().sum()).isZero();
    }

    @Test
    void otherBytesMoveToTheClassThatStoresTheNewName() throws IOException {
        Map<String, ObjectBody> bodies = putEveryKind();
        transitionTo("GLACIER");

        run();
        run();

        bodies.forEach((key, body) -> {
            assertThat(current(key).attributes().storageClass()).isEqualTo("GLACIER");
            assertThat(current(key).body().dataKeys()).isEqualTo(body.dataKeys());
        });
        for (String key : List.of("inline", "packed")) {
            assertThat(((Packed) current(key).body()).shape().storageClass()).isEqualTo("COMPACT");
        }
        assertThat(path.isStoredAs((Streamed) current("parts").body(), StorageClass.COMPACT))
                .isTrue();
        assertThat(path.labelledClasses).containsOnly("GLACIER").hasSize(3);
        assertThat(counts.versions().sum()).isEqualTo(4);
    }

    @Test
    void aCopyOfPartOfAStreamKeepsItsBytesInPlace() throws IOException {
        StreamManifest source = parts().streams().getFirst();
        StreamManifest head = source.withSlice(new StreamSlice(1, Long.MAX_VALUE / 2, 0, 4, false));
        StreamManifest tail = source.withSlice(new StreamSlice(2, Long.MAX_VALUE / 2, 4, 5, false));
        Map<String, Streamed> partial =
                Map.of(
                        "head",
                        new Streamed(List.of(head)),
                        "tail",
                        new Streamed(List.of(tail)),
                        "swapped",
                        new Streamed(List.of(tail, head)));
        partial.forEach(this::put);
        transitionTo("GLACIER");

        run();

        partial.forEach((key, body) -> {
            assertThat(current(key).attributes().storageClass()).isEqualTo("GLACIER");
            assertThat(current(key).body()).isEqualTo(body);
        });
    }

    @Test
    void aWorkerThatDiesBeforeItsCommitChangesNothing() throws IOException {
        Streamed body = put("k", parts());
        transitionTo("GLACIER");
        path.afterCopy =
                () -> {
                    throw new OutOfMemoryError("the worker dies");
                };

        assertThatThrownBy(this::run).isInstanceOf(OutOfMemoryError.class);
        assertThat(current("k").attributes().storageClass()).isEqualTo("STANDARD");
        assertThat(current("k").body()).isEqualTo(body);

        path.afterCopy = () -> {};
        run();
        assertThat(current("k").attributes().storageClass()).isEqualTo("GLACIER");
    }

    @Test
    void theCopyOfAVersionThatWasPurgedMeanwhileIsAbandoned() throws IOException {
        var _ = put("k", parts());
        transitionTo("GLACIER");
        path.afterCopy = () -> purge("k");

        run();

        assertThat(path.abandoned).hasSize(1);
        assertThat(metadata.object(BUCKET, "k")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"UNREADABLE, 3", "TOO_FEW_DISKS, 1"})
    void onlyAClassThatCannotBeWrittenIsSkippedAfterAFailure(
            IngestException.Kind kind, int attempts) throws IOException {
        List.of("a", "b", "c").forEach(key -> put(key, parts()));
        transitionTo("GLACIER");
        path.afterCopy =
                () -> {
                    throw new IngestException(kind, "copies fail in this test");
                };

        run();

        assertThat(counts.failures().sum()).isEqualTo(attempts);
        assertThat(counts.versions().sum()).isZero();
    }

    @Test
    void aVersionThatIsPurgedWhileItWaitsForASlotIsNotCopied() throws IOException {
        List<String> keys = IntStream.range(0, 20).mapToObj(i -> "k" + i).toList();
        keys.forEach(key -> put(key, key.length() == 2 ? packed() : parts()));
        transitionTo("GLACIER");
        path.afterCopy = () -> keys.forEach(this::purge);

        run();

        assertThat(path.labelledClasses).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"1, 4, false", "1, 4, true", "0.5, 2, false", "0.1, 1, true"})
    void copiesUseTheSlotsThatRequestsLeave(double fraction, int expected, boolean isPacked)
            throws IOException {
        IntStream.range(0, 20).forEach(i -> put("k" + i, isPacked ? packed() : parts()));
        transitionTo("GLACIER");
        slots = new TransitionSlots(4, () -> fraction);
        var running = new AtomicInteger();
        var peak = new AtomicInteger();
        var reached = new CompletableFuture<Boolean>().orTimeout(1, TimeUnit.MINUTES);
        path.afterCopy =
                () -> {
                    if (peak.accumulateAndGet(running.incrementAndGet(), Math::max) >= expected) {
                        reached.complete(true);
                    }
                    reached.join();
                    running.decrementAndGet();
                };

        run();

        assertThat(peak).hasValue(expected);
        assertThat(counts.versions().sum()).isEqualTo(20);
    }

    @Test
    void theStreamsOfBusyPartitionsMoveInJobsOfTheirOwn() throws IOException {
        IntStream.range(0, 300).forEach(i -> put("k" + i, parts()));
        var _ = put("packed", packed());
        transitionTo("GLACIER");

        run();

        assertThat(counts.versions().sum()).isOne();
        List<String> ids = new JobStore(metadata).list("").map(JobRow::id).toList();
        assertThat(ids).containsExactly("transitions/0", "transitions/1");
        for (String id : ids) {
            assertThat(TransitionPass.hasWork(metadata, PartitionJobs.partitionOf(id))).isTrue();
            run(PartitionJobs.partitionOf(id));
        }
        assertThat(counts.versions().sum()).isEqualTo(301);
        assertThat(path.labelledClasses).hasSize(301);
        assertThat(TransitionPass.hasWork(metadata, MAIN)).as("the jobs are left").isTrue();
        run();
        assertThat(TransitionPass.hasWork(metadata, MAIN)).isFalse();
    }

    private void purge(String key) {
        metadata.execute(
                new PurgeObject(
                        id(), BUCKET, key, null, "test", false, RequestOrigin.UNKNOWN, List.of()));
    }

    private void run() throws IOException {
        run(MAIN);
    }

    private void run(OptionalInt partition) throws IOException {
        var bucket =
                new BucketRow(
                        "bucket", BUCKET, "owner", "", 0, new BucketState.BucketActive(), id());
        new TransitionPass(CONFIG, metadata, path, path, Map.of(BUCKET, bucket), counts, slots)
                .run(partition);
    }

    private void transitionTo(String name) {
        setRule(null, List.of(new LifecycleTransition(name, 0, 0L, 0)));
    }

    private void setRule(
            LifecycleRule.@Nullable Expiration expiration, List<LifecycleTransition> transitions) {
        var rule =
                new LifecycleRule(
                        "r",
                        true,
                        new LifecycleFilter(null, Map.of(), null, 1_000L),
                        false,
                        expiration,
                        0,
                        0,
                        0,
                        transitions,
                        List.of());
        var lifecycle =
                new Lifecycle(
                        List.of(rule),
                        TransitionMinimum.ALL_STORAGE_CLASSES_128K,
                        Lifecycle.DAY_MS);
        var rules = new BucketRules(++revision, BucketVersioning.UNVERSIONED, false, null);
        for (int partition = 0; partition < metadata.objectPartitions(); partition++) {
            placement
                    .append(
                            Topics.OBJECT_COMMANDS,
                            partition,
                            RecordKeys.ofText("rules"),
                            new ApplyBucketRules(id(), BUCKET, rules, lifecycle, null))
                    .join();
        }
    }

    private static Packed packed() {
        var label = new PackLabel(null, key(), 4, 0);
        return PackStore.bodies(
                        new StreamId(UUID.randomUUID()),
                        List.of(label),
                        shape(StorageClass.STANDARD, 1),
                        0)
                .getFirst();
    }

    private Map<String, ObjectBody> putEveryKind() {
        return Map.of(
                "empty", put("empty", new Inline(key(), Bytes.copyOf(new byte[16]), 0)),
                "inline", put("inline", new Inline(key(), Bytes.copyOf(new byte[20]), 4)),
                "packed", put("packed", packed()),
                "parts", put("parts", parts()));
    }

    private <B extends ObjectBody> B put(String key, B body) {
        var version =
                new ObjectVersion(
                        new ObjectIdentity(new VersionId(UUID.randomUUID()), 1),
                        ObjectContent.withoutParts("etag", Map.of(), body),
                        ObjectAttributes.DEFAULT);
        metadata.execute(
                CommitObject.withoutAnnotations(
                        id(), BUCKET, key, version, new WriteCondition.Always()));
        return body;
    }

    private ObjectVersion current(String key) {
        return metadata.object(BUCKET, key).orElseThrow().version();
    }

    private static Streamed parts() {
        return new Streamed(
                Stream.generate(() ->
                                StreamManifest.uniform(
                                        new StreamId(UUID.randomUUID()), 9, 1, 9, key()))
                        .limit(2)
                        .toList());
    }

    private static WrappedKey key() {
        byte[] prefix =
                ByteBuffer.allocate(8).putLong(UUID.randomUUID().getLeastSignificantBits()).array();
        return new WrappedKey("kek", Bytes.EMPTY, Bytes.copyOf(prefix));
    }

    private static PackShape shape(StorageClass rules, int entryCount) {
        return new PackShape(rules.name(), List.of(), rules.scheme(), 1_000, entryCount);
    }

    private static CommandId id() {
        return new CommandId(UUID.randomUUID());
    }

    /** The in-memory metadata has no chunk partitions, which know the members of packs. */
    private static Metadata withoutPackMembers(Metadata metadata) {
        return (Metadata)
                Proxy.newProxyInstance(
                        Metadata.class.getClassLoader(),
                        new Class<?>[] {Metadata.class},
                        (_, method, arguments) ->
                                method.getName().equals("packMembers")
                                        ? List.of()
                                        : method.invoke(metadata, arguments));
    }

    private static final class FakeDataPath implements TransitionPass.Packs, StreamCopier {
        final Map<StreamId, StorageClass> copies = new ConcurrentHashMap<>();
        final List<String> labelledClasses = new CopyOnWriteArrayList<>();
        final List<Streamed> abandoned = new ArrayList<>();
        Runnable afterCopy = () -> {};

        @Override
        public List<Packed> write(StorageClass rules, List<PackEntry> entries) {
            List<PackLabel> labels = entries.stream().map(PackEntry::label).toList();
            labels.forEach(label ->
                    labelledClasses.add(
                            Objects.requireNonNull(label.origin()).attributes().storageClass()));
            afterCopy.run();
            return PackStore.bodies(
                    new StreamId(UUID.randomUUID()), labels, shape(rules, labels.size()), 0);
        }

        @Override
        public List<byte[]> ciphertexts(List<Packed> entries) {
            return entries.stream().map(entry -> new byte[(int) entry.lengthBytes() + 16]).toList();
        }

        @Override
        public boolean isStoredAs(Streamed body, StorageClass rules) {
            return body.streams().stream()
                    .allMatch(one ->
                            copies.getOrDefault(one.stream(), StorageClass.STANDARD).equals(rules));
        }

        @Override
        public Streamed copy(
                Streamed body,
                StorageClass rules,
                StreamOrigin origin,
                long modifiedMs,
                Progress progress) {
            List<StreamManifest> streams =
                    body.streams().stream()
                            .map(one -> one.withStream(new StreamId(UUID.randomUUID())))
                            .toList();
            streams.forEach(one -> copies.put(one.stream(), rules));
            labelledClasses.add(origin.attributes().storageClass());
            afterCopy.run();
            return new Streamed(streams);
        }

        @Override
        public void abandon(Streamed copy) {
            abandoned.add(copy);
        }
    }
}
