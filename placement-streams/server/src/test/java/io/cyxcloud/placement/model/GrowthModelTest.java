package io.cyxcloud.placement.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.notification.ObjectNotification;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.AdoptRows;
import io.cyxcloud.events.object.ObjectCommand.AnnounceWrite;
import io.cyxcloud.events.object.ObjectCommand.ApplyBucketRules;
import io.cyxcloud.events.object.ObjectCommand.ChangeClone;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.CreateClone;
import io.cyxcloud.events.object.ObjectCommand.FenceBucket;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.object.ObjectCommand.IdleTick;
import io.cyxcloud.events.object.ObjectCommand.RecordReplication;
import io.cyxcloud.events.object.ObjectCommand.TrimHistory;
import io.cyxcloud.events.object.ObjectCommand.UnfenceBucket;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CloneStep;
import io.cyxcloud.events.value.ReplicationState;
import io.cyxcloud.events.value.ReplicationStatus;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.MetadataQuery.FindMovingRows;
import io.cyxcloud.placement.api.query.MetadataQuery.FindObject;
import io.cyxcloud.placement.api.query.MetadataQuery.FindUnreplicated;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.UnavailableResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.UnreplicatedResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.WrongPartitionResponse;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.api.row.GrowthPhase;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.client.routing.Partitions;
import io.cyxcloud.placement.object.ObjectView;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.testkit.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Gives the same commands to a growing and a fixed cluster, and compares replies, reads and rows.
 */
final class GrowthModelTest {
    /** The tables that move, except those with offsets in their keys. */
    private static final String MOVED = "AOQUVWXZabcdeghijlnopquvw";

    private static final BucketId BUCKET = Given.BUCKET;

    private final Random random = new Random(Seeds.next());
    private final String suffix = "\0ü" + random.nextInt();
    private final RandomCommands commands = new RandomCommands(random, suffix);
    private final List<BucketId> family = new ArrayList<>(List.of(BUCKET));
    private final Path directory;
    private final PackFixture fixed;
    private PackFixture at;
    private RandomGrowth growth;
    private int number;

    GrowthModelTest(@TempDir Path directory) {
        this.directory = directory;
        this.fixed = new PackFixture(directory, 1);
        this.at = new PackFixture(directory, 1);
        this.growth = new RandomGrowth(at, random);
    }

    @ParameterizedTest
    @CsvSource({"1, 4", "3, 6"})
    void aGrowingClusterBehavesLikeAFixedOne(int initial, int first) {
        at = new PackFixture(directory, initial);
        growth = new RandomGrowth(at, random);
        growth.whilePaused =
                () ->
                        assertThat(at.execute(0, commands.command(++number)))
                                .extracting("reason")
                                .isEqualTo(Rejection.WRITES_PAUSED);
        for (int target : List.of(first, 2 * first)) {
            run(150);
            growth.begin(target);
            run(50);
            growth.clear();
            run(50);
            growth.abandon();
            run(100);
            growth.switchOver();
            run(100);
            growth.prune();
            assertSameRows();
        }
        String all = MOVED + "BCDEFGHIJKLMNPRSTYfkmrsxyz";
        assertThat(at.replay(directory, PackFixture.HORIZON_MS, all))
                .isEqualTo(at.objects.stream().map(task -> task.rows(all)).toList());
    }

    @Test
    void largeStoresMoveInBatchesOutsideThePause() {
        for (int i = 0; i < 2_500; i++) {
            put("k" + i, at.inline());
        }
        put("large", at.inline().withCiphertext(new byte[300_000]));
        growth.begin(2);
        for (int i = 0; i < 20; i++) {
            growth.step();
        }
        growth.clear();
        growth.switchOver();
        assertThat(growth.rowsWhilePaused).isZero();
        growth.pruneOnce();
        assertThat(at.layout(0).phase()).isEqualTo(GrowthPhase.PRUNING);
        assertSameReads();
        growth.prune();
        assertSameRows();
    }

    @Test
    void onlyTheOwnerServesAKey() {
        String key = movingKey();
        put(key, at.inline());
        growth.begin(2);
        assertThat(find(1, key)).isInstanceOf(UnavailableResponse.class);
        growth.switchOver();
        assertThat(find(0, key)).isEqualTo(new WrongPartitionResponse(2));
        assertThat(at.execute(0, Given.purge(at.command(), BUCKET, key, null)))
                .extracting("reason")
                .isEqualTo(Rejection.WRONG_PARTITION);
        assertThat(at.current(key)).isEqualTo(fixed.current(key));
    }

    @Test
    void aProposalDuringThePauseAppliesAfterIt() {
        long windowMs = 2 * PackFixture.HORIZON_MS;
        growth.begin(2);
        at.apply(1, at.proposal(windowMs));
        growth.clear();
        growth.whilePaused = () -> at.apply(0, at.proposal(windowMs));
        growth.switchOver();
        assertThat(List.of(0, 1))
                .allMatch(one -> at.served.object(one).historyWindowMs() == windowMs);
    }

    @Test
    void aProposalDuringAnAbandonedPauseAppliesAfterIt() {
        long windowMs = 2 * PackFixture.HORIZON_MS;
        growth.begin(2);
        growth.whilePaused = () -> at.apply(0, at.proposal(windowMs));
        growth.abandon();
        assertThat(at.served.object(0).historyWindowMs()).isEqualTo(windowMs);
    }

    @Test
    void aLatePageWithAPurgedKeyNeedsAnotherPass() {
        put(movingKey(), at.inline());
        growth.begin(2);
        var page = at.served.object(0).movingRows(new FindMovingRows(0, Bytes.EMPTY));
        var late =
                new AdoptRows(
                        at.command(),
                        2,
                        1,
                        Bytes.EMPTY,
                        page.upTo(),
                        page.children().getFirst().rows(),
                        0);
        growth.switchOver();
        at.apply(1, late);
        assertThat(at.objects.get(1).rows("E")).isEmpty();
        at.purge(movingKey());
        at.apply(1, late);
        assertThat(at.objects.get(1).rows("E")).hasSize(2);
        assertThat(at.objects.get(1).rows("io")).isEmpty();
    }

    private MetadataResponse find(int partition, String key) {
        return at.queries.query(new FindObject(partition, BUCKET, key), Duration.ofMinutes(1));
    }

    private static String movingKey() {
        return Stream.iterate("k", key -> key + "k")
                .filter(key -> Partitions.of(BUCKET, key, 2) == 1)
                .findFirst()
                .orElseThrow();
    }

    private void put(String key, ObjectBody body) {
        send(
                CommitObject.withoutAnnotations(
                        at.command(),
                        BUCKET,
                        key,
                        Given.version(++number, body.lengthBytes()).withBody(body),
                        new Always()));
    }

    private void run(int steps) {
        for (int step = 0; step < steps; step++) {
            if (step % 25 == 0) {
                assertSameReads();
            }
            change(family.get(random.nextInt(family.size())), "k" + random.nextInt(4) + suffix);
            growth.step();
        }
    }

    private void change(BucketId member, String key) {
        ObjectCommand command = commands.command(++number);
        switch (random.nextInt(40)) {
            case 0 -> {
                var unique = new UUID(0, 1_000 + number);
                BucketId id =
                        random.nextBoolean() ? BUCKET.newFork(unique) : BUCKET.newSnapshot(unique);
                send(
                        new CreateClone(
                                at.command(),
                                BUCKET,
                                id,
                                "c" + number,
                                member.isSnapshot() ? member : null));
                send(new ChangeClone(at.command(), BUCKET, id, CloneStep.RESUME, 0));
                family.add(id);
            }
            case 1 -> complete(member, random.nextBoolean() ? CloneStep.DROP : CloneStep.SWEEP);
            case 2 -> send(Given.purge(at.command(), member, key, null));
            case 3 -> send(new TrimHistory(at.command(), random.nextInt(1_000), "test"));
            case 4, 5, 6 ->
                    fixed.metadata.object(BUCKET, key).ifPresent(row -> failToReplicate(key, row));
            case 7, 8, 9, 10, 11, 12 -> {
                if (command instanceof ForKey write) {
                    send(
                            new AnnounceWrite(
                                    at.command(),
                                    member,
                                    write.key(),
                                    write.commandId(),
                                    true,
                                    1,
                                    RequestOrigin.UNKNOWN));
                    send(write.withBucket(member));
                }
            }
            default ->
                    send(command instanceof ApplyBucketRules apply ? replicated(apply) : command);
        }
        // A fence would keep the client from reading.
        if (command instanceof FenceBucket fence) {
            send(new UnfenceBucket(at.command(), BUCKET, fence.deletion()));
        }
    }

    /** A sweep stops after each purge, so partitions need different numbers of steps. */
    private void complete(BucketId clone, CloneStep step) {
        long nowMs = Math.max(at.nowMs, fixed.nowMs);
        Object cursors;
        do {
            cursors = fixed.objects.getFirst().rows("D");
            at.nowMs = nowMs;
            fixed.nowMs = nowMs;
            send(new ChangeClone(at.command(), BUCKET, clone, step, 0));
        } while (!cursors.equals(fixed.objects.getFirst().rows("D")));
    }

    private static ApplyBucketRules replicated(ApplyBucketRules apply) {
        var rules =
                new BucketRules(
                        apply.rules().revision(), BucketVersioning.ENABLED, false, null, true);
        return apply.rules().versioning() == BucketVersioning.ENABLED
                ? new ApplyBucketRules(
                        apply.commandId(), BUCKET, rules, apply.lifecycle(), apply.notifications())
                : apply;
    }

    private void failToReplicate(String key, ObjectRow row) {
        ReplicationState seen = ReplicationState.orNone(row.replication());
        ReplicationState failed = seen.with(ReplicationStatus.FAILED, seen.revision());
        send(
                new RecordReplication(
                        at.command(),
                        BUCKET,
                        key,
                        new ExactVersion(row.sequence(), row.id()),
                        random.nextBoolean() ? failed : failed.withException("no"),
                        RequestOrigin.UNKNOWN));
    }

    /** Applies a command to both clusters at the same log time. */
    private void send(ObjectCommand command) {
        long nowMs = Math.max(at.nowMs, fixed.nowMs);
        fixed.nowMs = nowMs;
        ObjectReply expected = fixed.execute(0, command);
        commands.remember(expected);
        int count = at.layout(0).count();
        for (int partition = 0; partition < count; partition++) {
            at.nowMs = nowMs;
            if (!(command instanceof ForKey write)) {
                at.apply(partition, command);
            } else if (Partitions.of(write.bucket(), write.key(), count) == partition) {
                assertThat(at.execute(partition, write)).isEqualTo(expected);
            }
        }
    }

    private void assertSameReads() {
        send(new IdleTick(at.command()));
        long pastMs =
                Math.max(
                        fixed.served.object(0).history().fromMs(),
                        fixed.nowMs - 1 - random.nextInt(300));
        for (BucketId member : family) {
            assertSame(one -> one.metadata.size(List.of(member)));
            assertSame(one ->
                    views(one)
                            .flatMap(view ->
                                    view
                                            .objectsAsOf(
                                                    new ListQuery(member, "k2", "", "", 1_000),
                                                    pastMs)
                                            .items()
                                            .stream())
                            .collect(Collectors.toSet()));
            if (fixed.served.object(0).fencedBy(member) == null) {
                assertSame(one ->
                        one.metadata
                                .versions(new VersionsQuery(member, "", "", "", null, 1_000))
                                .entries());
            }
        }
    }

    private void assertSameRows() {
        assertSame(one ->
                one.objects.stream()
                        .flatMap(task -> task.rows(MOVED + "z").entrySet().stream())
                        .map(Object::toString)
                        .sorted()
                        .toList());
        assertSame(one ->
                one.objects.stream()
                        .flatMap(task -> task.rows("km").values().stream())
                        .sorted()
                        .toList());
        assertThat(at.objects)
                .map(task -> task.rows("BCLMNYrs"))
                .containsOnly(fixed.objects.getFirst().rows("BCLMNYrs"));
        assertSame(one -> views(one).map(ObjectView::unpacked).reduce(StoredSize::plus));
        assertSame(one -> queues(one).map(UnreplicatedResponse::total).reduce(StoredSize::plus));
        assertSame(one -> queues(one).mapToLong(UnreplicatedResponse::failedCount).sum());
        assertSame(one -> queues(one).mapToLong(UnreplicatedResponse::exceptionCount).sum());
        assertThat(at.notifications).hasSameSizeAs(fixed.notifications);
        at.notifications.stream()
                .collect(Collectors.groupingBy(ObjectNotification::key))
                .values()
                .forEach(ofKey -> assertThat(ofKey).map(ObjectNotification::sequencer).isSorted());
    }

    private void assertSame(Function<PackFixture, Object> read) {
        assertThat(read.apply(at)).isEqualTo(read.apply(fixed));
    }

    private static Stream<UnreplicatedResponse> queues(PackFixture of) {
        return views(of)
                .map(view -> view.unreplicated(new FindUnreplicated(0, BUCKET, Bytes.EMPTY, 1)));
    }

    private static Stream<ObjectView> views(PackFixture of) {
        return IntStream.range(0, of.layout(0).count()).mapToObj(of.served::object);
    }
}
