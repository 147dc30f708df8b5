package io.cyxcloud.placement.client;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.bucket.BucketCommand.SetBucketVersioning;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.TagObject;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.FoundVersion;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.OutOfHistoryException;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ListedObject;
import io.cyxcloud.placement.api.query.ObjectPage;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.model.SimulatedPlacement;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.testkit.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Runs random writes, deletes, version deletes and tag changes, and snapshots the bucket after
 * each. As-of reads and listings at random past times must match the snapshots.
 */
class AsOfModelTest {
    private static final int COMMANDS = 700;
    private static final int QUERIES = 800;
    private static final int KEYS = 12;

    private final long seed = Seeds.next();
    private final Random random = new Random(seed);
    private final NavigableMap<Long, Map<String, ObjectVersion>> history = new TreeMap<>();
    private final List<VersionName> names = new ArrayList<>();
    private long number;

    @Test
    void asOfReadsMatchModel() {
        SimulatedPlacement placement = new SimulatedPlacement(3);
        try (Metadata metadata = metadata(placement)) {
            run(placement, metadata, COMMANDS);
            long firstMs = history.firstKey();
            for (int i = 0; i < QUERIES; i++) {
                long timeMs = firstMs + random.nextLong(placement.nowMs() + 2 - firstMs);
                check(metadata, timeMs);
            }
        }
    }

    /**
     * Each partition returns a partial result after a few rows, and the client continues the scan.
     */
    @Test
    void listingIsCompleteWithAnyScanLimit() {
        for (int rowsMax = 1; rowsMax <= 4; rowsMax++) {
            history.clear();
            SimulatedPlacement placement =
                    new SimulatedPlacement(3, GarbageLimits.DEFAULT.historyWindowMs(), rowsMax);
            try (Metadata metadata = metadata(placement)) {
                run(placement, metadata, COMMANDS / 3);
                long firstMs = history.firstKey();
                for (int i = 0; i < QUERIES / 8; i++) {
                    check(metadata, firstMs + random.nextLong(placement.nowMs() - firstMs));
                }
            }
        }
    }

    /** The requested time is initially ahead of every partition's log time. */
    @Test
    void asOfResultsAreRepeatable() {
        SimulatedPlacement placement = new SimulatedPlacement(3);
        try (Metadata metadata = metadata(placement)) {
            run(placement, metadata, 20);
            long timeMs = placement.nowMs() + 2;
            ObjectPage first = metadata.listAsOf(query("", "", ""), timeMs);
            FoundVersion found = metadata.findAsOf(Given.BUCKET, "k1", timeMs);
            run(placement, metadata, 100);
            assertThat(metadata.listAsOf(query("", "", ""), timeMs)).isEqualTo(first);
            // The latest tags reflect the present and are only used to authorize the read.
            assertThat(metadata.findAsOf(Given.BUCKET, "k1", timeMs))
                    .usingRecursiveComparison()
                    .ignoringFields("latestTags")
                    .isEqualTo(found);
        }
    }

    @Test
    void rejectsTimeBeforeHistoryWindow() {
        int historyWindowMs = 60;
        SimulatedPlacement placement = new SimulatedPlacement(1, historyWindowMs);
        try (Metadata metadata = metadata(placement)) {
            run(placement, metadata, COMMANDS / 3);
            long nowMs = placement.nowMs();
            for (int back = 0; back < historyWindowMs; back++) {
                check(metadata, nowMs - back);
            }
            assertThatThrownBy(
                            () -> metadata.findAsOf(Given.BUCKET, "a", nowMs - historyWindowMs - 1))
                    .isInstanceOf(OutOfHistoryException.class)
                    .hasMessageContaining("history is only retained from");
            assertThatThrownBy(() -> metadata.listAsOf(query("", "", ""), 0))
                    .isInstanceOf(OutOfHistoryException.class);
        }
    }

    private static Metadata metadata(SimulatedPlacement placement) {
        Metadata metadata =
                new RoutedMetadata(placement.queries(), placement, Duration.ofSeconds(10));
        var _ =
                metadata.execute(
                        new CreateBucket(Given.command(1), "bucket", Given.BUCKET, "o", "", 1));
        return metadata;
    }

    private void run(SimulatedPlacement placement, Metadata metadata, int commands) {
        history.put(placement.nowMs(), Map.of());
        for (int i = 0; i < commands; i++) {
            number++;
            if (i == commands / 3 || i == commands / 2 || i == commands * 2 / 3) {
                var _ =
                        metadata.execute(
                                new SetBucketVersioning(
                                        Given.command(900_000 + number),
                                        "bucket",
                                        i == commands / 2
                                                ? BucketVersioning.SUSPENDED
                                                : BucketVersioning.ENABLED,
                                        number,
                                        Given.BUCKET,
                                        RequestOrigin.UNKNOWN));
            } else {
                write(metadata, "k" + "/".repeat(random.nextInt(2)) + random.nextInt(KEYS));
            }
            history.put(placement.nowMs(), snapshot(metadata));
        }
    }

    private void write(Metadata metadata, String key) {
        switch (random.nextInt(8)) {
            case 0 ->
                    metadata.execute(
                            new DeleteObject(
                                    Given.command(number),
                                    Given.BUCKET,
                                    key,
                                    new Always(),
                                    1,
                                    null,
                                    false));
            case 1, 2 ->
                    metadata.execute(
                            new DeleteObject(
                                    Given.command(number),
                                    Given.BUCKET,
                                    key,
                                    new Always(),
                                    1,
                                    nameOf(metadata, key),
                                    false));
            case 3 ->
                    metadata.execute(
                            new TagObject(
                                    Given.command(number),
                                    Given.BUCKET,
                                    key,
                                    null,
                                    Map.of("n", "" + number),
                                    1));
            default -> {
                ObjectVersion version = Given.version(number, 5);
                metadata.execute(
                        CommitObject.withoutAnnotations(
                                Given.command(number),
                                Given.BUCKET,
                                key,
                                random.nextBoolean()
                                        ? version
                                        : version.withBody(Given.inline(number, 5)),
                                new Always()));
            }
        }
    }

    /**
     * Returns a recent version name. It may belong to another key, in which case the command has no
     * effect.
     */
    private @Nullable VersionName nameOf(Metadata metadata, String key) {
        ObjectRow row = metadata.find(Given.BUCKET, key, null).row();
        if (row != null) {
            names.add(row.name());
        }
        return names.isEmpty()
                ? null
                : names.get(names.size() - 1 - random.nextInt(Math.min(3, names.size())));
    }

    /** Returns the current contents of the bucket. Other tests verify that they are correct. */
    private static Map<String, ObjectVersion> snapshot(Metadata metadata) {
        Map<String, ObjectVersion> current = new TreeMap<>();
        for (ListedObject listed : metadata.list(query("", "", "")).entries()) {
            ObjectRow row = requireNonNull(metadata.find(Given.BUCKET, listed.key(), null).row());
            current.put(listed.key(), row.version());
        }
        return current;
    }

    private void check(Metadata metadata, long timeMs) {
        Map<String, ObjectVersion> expectedState = history.floorEntry(timeMs).getValue();
        String key = "k" + "/".repeat(random.nextInt(2)) + random.nextInt(KEYS);
        ObjectRow found = metadata.findAsOf(Given.BUCKET, key, timeMs).row();
        assertThat(found == null ? null : found.version())
                .as("-Dseed=%d: %s at %d", seed, key, timeMs)
                .isEqualTo(expectedState.get(key));
        String delimiter = random.nextBoolean() ? "/" : "";
        String prefix = random.nextInt(3) == 0 ? "k1" : "";
        TreeSet<String> expected = new TreeSet<>();
        for (String one : expectedState.keySet()) {
            if (one.startsWith(prefix)) {
                String common = query(prefix, delimiter, "").commonPrefix(one);
                expected.add(common == null ? one : common);
            }
        }
        assertThat(listed(metadata, prefix, delimiter, timeMs))
                .as("-Dseed=%d: '%s' '%s' at %d", seed, prefix, delimiter, timeMs)
                .containsExactlyElementsOf(expected);
    }

    /** Collects the keys and common prefixes of all pages. */
    private static List<String> listed(
            Metadata metadata, String prefix, String delimiter, long timeMs) {
        List<String> all = new ArrayList<>();
        String after = "";
        while (true) {
            ObjectPage page =
                    metadata.listAsOf(
                            new ListQuery(Given.BUCKET, prefix, delimiter, after, 5), timeMs);
            TreeSet<String> names = new TreeSet<>(page.commonPrefixes());
            page.entries().forEach(entry -> names.add(entry.key()));
            all.addAll(names);
            if (!page.truncated()) {
                return all;
            }
            after = page.nextStartAfter();
        }
    }

    private static ListQuery query(String prefix, String delimiter, String startAfter) {
        return new ListQuery(Given.BUCKET, prefix, delimiter, startAfter, 1_000);
    }
}
