package io.cyxcloud.placement.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.ObjectCommand.ApplyBucketRules;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.RelocateData;
import io.cyxcloud.events.object.ObjectCommand.TrimHistory;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.DataRelocated;
import io.cyxcloud.events.object.ObjectEvent.ObjectCommitted;
import io.cyxcloud.events.object.ObjectEvent.ObjectPurged;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.value.CopyLease;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.placement.api.query.CompactionReason;
import io.cyxcloud.placement.api.query.ListedVersion;
import io.cyxcloud.placement.api.query.RemnantKind;
import io.cyxcloud.placement.api.query.StoredVersion;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.restore.Undeletion;
import io.cyxcloud.testkit.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs random writes, purges, restores, undeletes and trims against a packer whose commands are
 * delayed, lost or repeated. No readable version may lose its pack, every copy of a purged one must
 * go, and nothing may be left in the end.
 */
final class PackModelTest {
    private static final int KEY_COUNT = 6;

    /** What a key contained at a log time. */
    private record Sample(String key, long timeMs, WrappedKey dataKey) {}

    private final long seed = Seeds.next();
    private final Random random = new Random(seed);
    private final PackFixture at;
    private final List<Sample> samples = new ArrayList<>();
    private final List<Runnable> delayed = new ArrayList<>();
    private final Set<StreamId> packs = new HashSet<>();

    /** The packs that each version was ever in. */
    private final Map<VersionId, Set<StreamId>> copies = new HashMap<>();

    private final Set<StreamId> purgedPacks = new HashSet<>();

    PackModelTest(@TempDir Path directory) {
        at = new PackFixture(directory);
    }

    @RepeatedTest(4)
    void packsLiveExactlyAsLongAsTheyAreNeeded() {
        if (random.nextBoolean()) {
            at.broadcast(() ->
                    new ApplyBucketRules(
                            at.command(),
                            at.bucket,
                            new BucketRules(1, BucketVersioning.ENABLED, false, null),
                            null,
                            null));
        }
        for (int step = 0; step < 200; step++) {
            at.repeatsEvents = random.nextInt(4) == 0;
            step("k" + random.nextInt(KEY_COUNT));
            readEvents();
            if (step % 5 == 0) {
                assertReadable();
            }
        }
        delayed.clear();
        long purgeMs = at.nowMs;
        for (int round = 0; round < 6; round++) {
            at.backUp();
            at.remnants(purgeMs);
            at.compact(at.candidates(CompactionReason.PURGE));
            at.compact(at.candidates(CompactionReason.EXPIRED));
            at.advance(30);
            assertReadable();
        }
        assertThat(at.remnants(purgeMs).values())
                .as("the purge ends, seed %d", seed)
                .allMatch(RemnantKind.DELETING::equals);
        readEvents();
        assertThat(at.deleted)
                .as("packs with purged bytes, seed %d", seed)
                .containsAll(purgedPacks);

        for (int key = 0; key < KEY_COUNT; key++) {
            deleteAllVersions("k" + key);
        }
        at.advance(400);
        assertThat(at.deleted).as("seed %d", seed).containsAll(packs);
        assertThat(at.chunks.rows("MP")).as("seed %d", seed).isEmpty();
        assertThat(at.objects).as("seed %d", seed).allMatch(task -> task.rows("Tgijkl").isEmpty());
    }

    private void step(String key) {
        switch (random.nextInt(17)) {
            case 0, 1 -> at.put(key, at.inline(), 0);
            case 2, 3, 4 -> {
                for (Packed entry : at.pack(1 + random.nextInt(4))) {
                    String member = "k" + random.nextInt(KEY_COUNT);
                    unreliably(() -> at.put(member, entry, 0));
                }
            }
            case 5 -> at.delete(key);
            case 6 -> move(at.inlineVersions(at.nowMs));
            case 7, 8 -> {
                List<StreamId> due =
                        at.candidates(List.of(CompactionReason.values()).get(random.nextInt(4)));
                move(at.metadata.packMembers(due.subList(0, Math.min(due.size(), 3))));
            }
            case 9 -> at.advance(1 + random.nextInt(50));
            case 10 -> restore();
            case 11 -> {
                switch (random.nextInt(5)) {
                    case 0 ->
                            at.broadcast(() ->
                                    new TrimHistory(
                                            at.command(), 20 * PackFixture.MINUTE_MS, "test"));
                    case 1 -> deleteAllVersions(key);
                    case 2 -> at.chunks.restart();
                    case 3 -> at.backUp();
                    default -> {
                        at.purge(key);
                        samples.removeIf(sample -> sample.key().equals(key));
                    }
                }
            }
            case 12 ->
                    versions(key).stream().filter(_ -> random.nextBoolean()).forEach(this::delete);
            case 13, 14 -> {
                var scope = Undeletion.Scope.since(0, random.nextInt(4) > 0);
                at.undelete(at.bucket, key, scope, this::interfere);
            }
            default -> runDelayed();
        }
        at.metadata
                .object(at.bucket, key)
                .ifPresent(row -> samples.add(new Sample(key, at.nowMs, PackFixture.dataKey(row))));
    }

    private void runDelayed() {
        if (!delayed.isEmpty()) {
            delayed.remove(random.nextInt(delayed.size())).run();
        }
    }

    /** Runs between the lookup of a deleted version and its commit. */
    private void interfere() {
        switch (random.nextInt(6)) {
            case 0 -> runDelayed();
            case 1 -> move(at.metadata.packMembers(at.candidates(CompactionReason.SMALL)));
            case 2 -> at.advance(1 + random.nextInt(50));
            default -> {}
        }
    }

    private void unreliably(Runnable action) {
        if (random.nextInt(5) == 0) {
            delayed.add(action);
        } else {
            action.run();
        }
    }

    private void move(List<StoredVersion> versions) {
        for (RelocateData command : at.repack(versions)) {
            for (int copy = random.nextInt(8) == 0 ? 2 : 1; copy > 0; copy--) {
                unreliably(() -> at.metadata.relocate(List.of(command)));
            }
        }
    }

    private void restore() {
        dropExpiredSamples();
        if (!samples.isEmpty()) {
            Sample then = samples.get(random.nextInt(samples.size()));
            CopyLease lease =
                    at.metadata.findAsOf(at.bucket, then.key(), then.timeMs()).copyLease();
            ObjectBody body =
                    read(then).version().body().withLease(then.timeMs() + PackFixture.HORIZON_MS);
            unreliably(() -> at.put(at.bucket, then.key(), body, then.timeMs(), lease));
        }
    }

    private void deleteAllVersions(String key) {
        versions(key).forEach(this::delete);
    }

    private void delete(ListedVersion version) {
        at.metadata.execute(
                new DeleteObject(
                        at.command(),
                        at.bucket,
                        version.key(),
                        new Always(),
                        at.nowMs,
                        version.name(),
                        false));
    }

    private List<ListedVersion> versions(String prefix) {
        return at.metadata
                .versions(new VersionsQuery(at.bucket, prefix, "", "", null, 1_000))
                .entries();
    }

    private void dropExpiredSamples() {
        long fromMs = at.metadata.history().fromMs() + 1_000; // Reads append ticks.
        samples.removeIf(sample -> sample.timeMs() < fromMs);
    }

    private ObjectRow read(Sample sample) {
        ObjectRow row = at.metadata.findAsOf(at.bucket, sample.key(), sample.timeMs()).row();
        return Objects.requireNonNull(row, sample + ", seed " + seed);
    }

    private void assertReadable() {
        Set<StreamId> deleted = at.sweep();
        dropExpiredSamples();
        List<ObjectRow> rows = new ArrayList<>();
        for (Sample sample : samples) {
            rows.add(read(sample));
            assertThat(PackFixture.dataKey(rows.getLast()))
                    .as("seed %d", seed)
                    .isEqualTo(sample.dataKey());
        }
        for (ListedVersion version : versions("")) {
            Optional.ofNullable(at.metadata.find(at.bucket, version.key(), version.name()).row())
                    .ifPresent(rows::add);
        }
        assertThat(rows)
                .as("seed %d", seed)
                .noneMatch(row ->
                        row.version().body() instanceof Packed body
                                && deleted.contains(body.pack()));
    }

    private void readEvents() {
        for (ObjectEvent event : at.events) {
            switch (event) {
                case ObjectCommitted e -> copied(e.version().id(), e.version().body());
                case DataRelocated e -> copied(e.version(), e.body());
                case ObjectPurged e ->
                        e.versions()
                                .forEach(version ->
                                        purgedPacks.addAll(copies.getOrDefault(version, Set.of())));
                default -> {}
            }
        }
        at.events.clear();
    }

    private void copied(VersionId version, ObjectBody body) {
        if (body instanceof Packed packed) {
            packs.add(packed.pack());
            copies.computeIfAbsent(version, _ -> new HashSet<>()).add(packed.pack());
        }
    }
}
