package io.cyxcloud.placement.restore;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.bucket.BucketCommand.SetBucketVersioning;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.TagObject;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.NoSuchBucketException;
import io.cyxcloud.placement.api.OutOfHistoryException;
import io.cyxcloud.placement.api.RetainedHistory;
import io.cyxcloud.placement.api.query.BucketReply.BucketDone;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ListedObject;
import io.cyxcloud.placement.api.query.ObjectPage;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.client.RoutedMetadata;
import io.cyxcloud.placement.model.SimulatedPlacement;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.restore.RestoreStep.Outcome;
import io.cyxcloud.testkit.Seeds;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Verifies that a point-in-time restore reproduces the earlier state after arbitrary changes. */
class PointInTimeRestoreTest {
    private static final int KEYS = 40;
    private final long seed = Seeds.next();
    private final Random random = new Random(seed);
    private final SimulatedPlacement placement = new SimulatedPlacement(3);
    private final Metadata metadata =
            new RoutedMetadata(placement.queries(), placement, Duration.ofSeconds(10));
    private long number = 10;
    private boolean recreated;

    private BucketRow bucket() {
        var _ =
                metadata.execute(
                        new CreateBucket(Given.command(1), "bucket", Given.BUCKET, "o", "", 1));
        return metadata.bucket("bucket").orElseThrow();
    }

    @Test
    void restoresEarlierState() {
        BucketRow bucket = bucket();
        for (int round = 0; round < 12; round++) {
            if (round == 6) {
                var _ =
                        metadata.execute(
                                new SetBucketVersioning(
                                        Given.command(++number),
                                        "bucket",
                                        BucketVersioning.ENABLED,
                                        1,
                                        Given.BUCKET,
                                        RequestOrigin.UNKNOWN));
            }
            write(60);
            Map<String, String> original = contents("");
            long restoreMs = placement.nowMs();
            write(random.nextInt(80));
            Map<String, String> before = contents("");
            List<RestoreStep> plan = restore(bucket, "", restoreMs, true);
            assertThat(contents("")).as("-Dseed=%d", seed).isEqualTo(before);
            List<RestoreStep> done = restore(bucket, "", restoreMs, false);
            assertThat(contents("")).as("-Dseed=%d", seed).isEqualTo(original);
            assertThat(done).allMatch(step -> step.outcome() == Outcome.MADE);
            assertThat(plan)
                    .hasSameSizeAs(done)
                    .allMatch(step -> step.outcome() == Outcome.PLANNED);
            assertThat(restore(bucket, "", restoreMs, false)).as("again").isEmpty();
        }
    }

    @Test
    void onlyKeysOfThePrefixAreChanged() {
        BucketRow bucket = bucket();
        write(60);
        Map<String, String> original = contents("k1");
        long restoreMs = placement.nowMs();
        write(200);
        Map<String, String> others = contents("");
        others.keySet().removeIf(key -> key.startsWith("k1"));
        assertThat(restore(bucket, "k1", restoreMs, false)).isNotEmpty();
        assertThat(contents("k1")).isEqualTo(original);
        Map<String, String> after = contents("");
        after.keySet().removeIf(key -> key.startsWith("k1"));
        assertThat(after).isEqualTo(others);
    }

    /** Each key is overwritten between the listing and the restore command. */
    @Test
    void concurrentWriteWins() {
        BucketRow bucket = bucket();
        commit("altered", 1);
        commit("gone", 2);
        long restoreMs = placement.nowMs();
        commit("altered", 3);
        commit("added", 4);
        delete("gone");
        List<RestoreStep> steps =
                run(
                        metadata,
                        bucket,
                        restoreMs,
                        () -> {
                            synchronized (this) {
                                // the id is requested just before a command is sent
                                commit("altered", 5);
                                commit("gone", 6);
                                commit("added", 7);
                            }
                            return UUID.randomUUID();
                        });
        assertThat(steps).extracting(RestoreStep::outcome).containsOnly(Outcome.OVERTAKEN);
        assertThat(steps).hasSize(3);
        assertThat(contents(""))
                .isEqualTo(
                        Map.of(
                                "altered", content(commitCommand("altered", 5).version()),
                                "gone", content(commitCommand("gone", 6).version()),
                                "added", content(commitCommand("added", 7).version())));
    }

    /**
     * Tags change after the listing. The ETag stays the same, so only the timestamp reveals the
     * change.
     */
    @Test
    void concurrentChangeWithSameEtagWins() {
        BucketRow bucket = bucket();
        commit("altered", 1);
        long restoreMs = placement.nowMs();
        commit("altered", 3);
        commit("added", 4);
        Metadata interrupted =
                intercepted((method, response) -> {
                    if (method.equals("list")) {
                        tag("altered");
                        tag("added");
                    }
                    return response;
                });
        List<RestoreStep> steps = run(interrupted, bucket, restoreMs, UUID::randomUUID);
        assertThat(steps).hasSize(2);
        assertThat(steps).extracting(RestoreStep::outcome).containsOnly(Outcome.OVERTAKEN);
        assertThat(contents("").get("altered")).endsWith("{new=tag}");
        assertThat(contents("").get("added")).endsWith("{new=tag}");
    }

    @Test
    void changeOfTagsJustBeforeTheCommandWins() {
        BucketRow bucket = bucket();
        commit("altered", 1);
        long restoreMs = placement.nowMs();
        commit("altered", 3);
        List<RestoreStep> steps =
                run(
                        metadata,
                        bucket,
                        restoreMs,
                        () -> {
                            tag("altered");
                            return UUID.randomUUID();
                        });
        assertThat(steps).extracting(RestoreStep::outcome).containsExactly(Outcome.OVERTAKEN);
        assertThat(contents("").get("altered")).endsWith("{new=tag}");
    }

    /**
     * One key is purged before the restore starts, and the other after the restore has read its old
     * version.
     */
    @Test
    void purgedObjectsAreNotRestored() {
        BucketRow bucket = bucket();
        commit("altered", 1);
        commit("gone", 2);
        long restoreMs = placement.nowMs();
        commit("altered", 3);
        delete("gone");
        purge("altered");
        commit("altered", 4);
        List<RestoreStep> steps =
                run(
                        metadata,
                        bucket,
                        restoreMs,
                        () -> {
                            purge("gone");
                            return UUID.randomUUID();
                        });
        assertThat(steps).extracting(RestoreStep::outcome).containsOnly(Outcome.IMPOSSIBLE);
        assertThat(steps)
                .extracting(RestoreStep::detail)
                .hasSize(2)
                .allMatch(d -> d.contains("purged"));
        assertThat(contents("").keySet()).containsExactly("altered");
        assertThat(metadata.findAsOf(Given.BUCKET, "gone", restoreMs).purgedMs()).isPositive();
    }

    private void purge(String key) {
        var _ = metadata.execute(Given.purge(Given.command(++number), Given.BUCKET, key, null));
    }

    /** If the as-of listing misses a key, the restore must not delete that key. */
    @Test
    void doesNotDeleteKeyMissingFromAsOfListing() {
        BucketRow bucket = bucket();
        commit("kept", 1);
        commit("altered", 2);
        long restoreMs = placement.nowMs();
        commit("altered", 3);
        Map<String, String> before = contents("");
        Metadata limited =
                intercepted((method, response) ->
                        method.equals("listAsOf") ? ObjectPage.EMPTY : response);
        List<RestoreStep> steps = run(limited, bucket, restoreMs, UUID::randomUUID);
        assertThat(steps).hasSize(2);
        assertThat(steps).extracting(RestoreStep::outcome).containsOnly(Outcome.IMPOSSIBLE);
        assertThat(contents("")).isEqualTo(before);
    }

    /** The bucket is recreated during the restore. The new bucket must stay untouched. */
    @Test
    void doesNotModifyRecreatedBucket() {
        BucketRow bucket = bucket();
        commit("gone", 2);
        long restoreMs = placement.nowMs();
        delete("gone");
        BucketId second = new BucketId(new UUID(7, 7));
        assertThatThrownBy(() ->
                        run(
                                metadata,
                                bucket,
                                restoreMs,
                                () -> {
                                    recreateBucket(second);
                                    return UUID.randomUUID();
                                }))
                .isInstanceOf(NoSuchBucketException.class);
        assertThat(metadata.list(new ListQuery(second, "", "", "", 10)).entries())
                .extracting(ListedObject::key)
                .containsExactly("new");
        assertThatThrownBy(() -> run(metadata, bucket, restoreMs, UUID::randomUUID))
                .isInstanceOf(NoSuchBucketException.class);
    }

    /** The deleted version leaves the history window between the lookup and the commit. */
    @Test
    void rejectsCommitAfterDataLeftHistory() {
        int historyWindowMs = 60;
        SimulatedPlacement limited = new SimulatedPlacement(1, historyWindowMs);
        try (Metadata client =
                new RoutedMetadata(limited.queries(), limited, Duration.ofSeconds(10))) {
            var _ =
                    client.execute(
                            new CreateBucket(Given.command(1), "bucket", Given.BUCKET, "o", "", 1));
            BucketRow bucket = client.bucket("bucket").orElseThrow();
            var _ = client.execute(commitCommand("gone", 2));
            long restoreMs = limited.nowMs();
            var _ =
                    client.execute(
                            new DeleteObject(
                                    Given.command(3),
                                    Given.BUCKET,
                                    "gone",
                                    new Always(),
                                    1,
                                    null,
                                    false));
            List<RestoreStep> steps =
                    run(
                            client,
                            bucket,
                            restoreMs,
                            () -> {
                                while (limited.nowMs() <= restoreMs + historyWindowMs) {
                                    var _ = client.execute(commitCommand("other", 4));
                                }
                                return UUID.randomUUID();
                            });
            assertThat(steps)
                    .extracting(RestoreStep::detail)
                    .containsExactly("its data has left the history window");
            assertThat(client.object(Given.BUCKET, "gone")).isEmpty();
        }
    }

    @Test
    void rejectsTimeOutsideHistory() {
        int historyWindowMs = 60;
        SimulatedPlacement limited = new SimulatedPlacement(1, historyWindowMs);
        try (Metadata client =
                new RoutedMetadata(limited.queries(), limited, Duration.ofSeconds(10))) {
            var _ =
                    client.execute(
                            new CreateBucket(Given.command(1), "bucket", Given.BUCKET, "o", "", 1));
            BucketRow bucket = client.bucket("bucket").orElseThrow();
            for (int i = 2; i < 10; i++) {
                var _ = client.execute(commitCommand("a", i));
            }
            long fromMs = limited.nowMs() - historyWindowMs;
            assertThat(client.history())
                    .isEqualTo(
                            new RetainedHistory(fromMs, historyWindowMs, List.of(limited.nowMs())));
            assertThatThrownBy(() -> run(client, bucket, fromMs - 1, UUID::randomUUID))
                    .isInstanceOf(OutOfHistoryException.class);
        }
        BucketRow young =
                new BucketRow(
                        "bucket",
                        Given.BUCKET,
                        "o",
                        "",
                        placement.nowMs() + 1,
                        bucket().state(),
                        Given.command(1));
        assertThatThrownBy(() -> run(metadata, young, placement.nowMs(), UUID::randomUUID))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("created after the requested time");
    }

    /**
     * The lease makes the partition reject a commit that arrives after the streams may have been
     * deleted.
     */
    @Test
    void restoredVersionLeaseEndsWithHistoryWindow() {
        BucketRow bucket = bucket();
        ObjectVersion original = Given.version(2, 5);
        commit("gone", 2);
        long restoreMs = placement.nowMs();
        delete("gone");
        assertThat(restore(bucket, "", restoreMs, false)).hasSize(1);
        ObjectVersion restored = metadata.object(Given.BUCKET, "gone").orElseThrow().version();
        assertThat(restored.id()).isNotEqualTo(original.id());
        assertThat(restored.modifiedMs()).isNotEqualTo(original.modifiedMs());
        var originalStream = ((ObjectBody.Streamed) original.body()).streams().getFirst();
        var restoredStream = ((ObjectBody.Streamed) restored.body()).streams().getFirst();
        assertThat(restoredStream.stream()).isEqualTo(originalStream.stream());
        assertThat(restoredStream.leaseEndMs())
                .isEqualTo(restoreMs + metadata.history().historyWindowMs());
    }

    /** Returns a proxy that passes each result through the interceptor. */
    private Metadata intercepted(BinaryOperator<Object> interceptor) {
        return intercepted(metadata, interceptor);
    }

    private static Metadata intercepted(Metadata of, BinaryOperator<Object> interceptor) {
        return (Metadata)
                Proxy.newProxyInstance(
                        Metadata.class.getClassLoader(),
                        new Class<?>[] {Metadata.class},
                        (_, method, arguments) -> {
                            Object response = method.invoke(of, arguments);
                            return response instanceof Metadata metadata
                                    ? intercepted(metadata, interceptor)
                                    : interceptor.apply(method.getName(), response);
                        });
    }

    /** On the first call, deletes the bucket and recreates it with one object. */
    private synchronized void recreateBucket(BucketId second) {
        if (recreated) {
            return;
        }
        recreated = true;
        assertThat(metadata.deleteBucket("bucket", RequestOrigin.UNKNOWN))
                .isInstanceOf(BucketDone.class);
        var _ =
                metadata.execute(
                        new CreateBucket(Given.command(++number), "bucket", second, "o", "", 1));
        var _ =
                metadata.execute(
                        CommitObject.withoutAnnotations(
                                Given.command(++number),
                                second,
                                "new",
                                Given.version(9, 5),
                                new Always()));
    }

    private void tag(String key) {
        var _ =
                metadata.execute(
                        new TagObject(
                                Given.command(++number),
                                Given.BUCKET,
                                key,
                                null,
                                Map.of("new", "tag"),
                                1));
    }

    private List<RestoreStep> restore(
            BucketRow bucket, String prefix, long timeMs, boolean dryRun) {
        return TestRestore.run(
                TestRestore.start(metadata, bucket, Point.at(timeMs), UUID::randomUUID),
                prefix,
                TestRestore.ALL,
                dryRun);
    }

    private static List<RestoreStep> run(
            Metadata client, BucketRow bucket, long timeMs, Supplier<UUID> ids) {
        return TestRestore.run(TestRestore.start(client, bucket, Point.at(timeMs), ids));
    }

    private void write(int commands) {
        for (int i = 0; i < commands; i++) {
            String key = "k" + random.nextInt(KEYS);
            switch (random.nextInt(5)) {
                case 0 -> delete(key);
                case 1 -> {
                    var _ =
                            metadata.execute(
                                    new TagObject(
                                            Given.command(++number),
                                            Given.BUCKET,
                                            key,
                                            null,
                                            Map.of("n", "" + random.nextInt(3)),
                                            1));
                }
                default -> commit(key, ++number);
            }
        }
    }

    private void delete(String key) {
        var _ =
                metadata.execute(
                        new DeleteObject(
                                Given.command(++number),
                                Given.BUCKET,
                                key,
                                new Always(),
                                1,
                                null,
                                false));
    }

    private void commit(String key, long content) {
        var _ = metadata.execute(commitCommand(key, content));
    }

    private CommitObject commitCommand(String key, long content) {
        ObjectVersion version = Given.version(content, 5);
        return CommitObject.withoutAnnotations(
                Given.command(1_000_000 + ++number),
                Given.BUCKET,
                key,
                content % 2 == 0 ? version : version.withBody(Given.inline(content, 5)),
                new Always());
    }

    private Map<String, String> contents(String prefix) {
        Map<String, String> contents = new TreeMap<>();
        for (ListedObject listed :
                metadata.list(new ListQuery(Given.BUCKET, prefix, "", "", 1_000)).entries()) {
            contents.put(
                    listed.key(),
                    content(
                            requireNonNull(metadata.find(Given.BUCKET, listed.key(), null).row())
                                    .version()));
        }
        return contents;
    }

    /** Describes a version's visible content and the location of its data. */
    private static String content(ObjectVersion version) {
        String bytes =
                switch (version.body()) {
                    case ObjectBody.Inline inline -> inline.ciphertext().toHex();
                    case ObjectBody.Packed packed -> packed.pack() + "#" + packed.index();
                    case ObjectBody.Streamed(var streams) ->
                            streams.stream().map(s -> s.stream().toString()).toList().toString();
                };
        return version.etag() + " " + bytes + " " + new TreeMap<>(version.attributes().tags());
    }
}
