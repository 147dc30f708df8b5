package io.cyxcloud.placement.object;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.object.WriteCondition.Imported;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.model.MapStore;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.object.core.ObjectDecider;
import io.cyxcloud.placement.object.core.ObjectFold;
import io.cyxcloud.placement.object.core.ObjectState;
import io.cyxcloud.placement.runtime.PartitionHistory;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.topology.ServedPartitions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the retention and expiry of superseded versions. */
class HistoryTablesTest {
    private final MapStore store = new MapStore();
    private final ObjectTables tables = new ObjectTables(new Rows(store));
    private final ObjectScan scan = new ObjectScan(new Rows(store), ObjectScan.ROWS_AS_OF_MAX);

    @Test
    void anOverwrittenAndADeletedObjectAreReadAsOfTheirTime() {
        apply(100, inline(1, "a"));
        apply(200, inline(2, "a"));
        apply(
                300,
                new DeleteObject(
                        Given.command(3), Given.BUCKET, "a", new Always(), 1, null, false));
        assertThat(versionAt("a", 99)).isZero();
        assertThat(versionAt("a", 100)).isEqualTo(1);
        assertThat(versionAt("a", 199)).isEqualTo(1);
        assertThat(versionAt("a", 200)).isEqualTo(2);
        assertThat(versionAt("a", 299)).isEqualTo(2);
        assertThat(versionAt("a", 300)).isZero();
    }

    @Test
    void anImportMustBeNewerThanThePurgeOfItsKey() {
        apply(100, inline(1, "a"));
        apply(500, Given.purge(Given.command(2), Given.BUCKET, "a", null));
        for (long modifiedMs : List.of(500L, 501L)) {
            ObjectCommand command =
                    CommitObject.withoutAnnotations(
                            Given.command(3),
                            Given.BUCKET,
                            "a",
                            Given.version(3, 5).withModifiedMs(modifiedMs),
                            new Imported(null, "", null));
            assertThat(ObjectDecider.decide(tables.load(command), command, 600).events().isEmpty())
                    .isEqualTo(modifiedMs == 500);
        }
    }

    @Test
    void dropsVersionOverwrittenAtTheSameTimestamp() {
        apply(100, inline(1, "a"));
        apply(100, inline(2, "a"));
        assertThat(versionAt("a", 100)).isEqualTo(2);
        assertThat(store.dump()).noneMatch(row -> row.startsWith("k"));
    }

    @Test
    void purgeLeavesOnlyItsTimestamp() {
        apply(100, inline(1, "a"));
        apply(110, inline(5, "ab"));
        apply(200, inline(2, "a"));
        apply(
                300,
                new DeleteObject(
                        Given.command(3), Given.BUCKET, "a", new Always(), 1, null, false));
        apply(400, inline(4, "a"));
        apply(500, Given.purge(Given.command(6), Given.BUCKET, "a", null));
        for (long timeMs : new long[] {100, 250, 450, 500}) {
            assertThat(versionAt("a", timeMs)).isZero();
        }
        assertThat(tables.versions().history().purgedMs(Given.BUCKET, "a")).isEqualTo(500);
        assertThat(store.dump()).noneMatch(row -> row.matches("[kj].*"));
        assertThat(versionAt("ab", 500)).isEqualTo(5);
        apply(600, inline(7, "a"));
        assertThat(versionAt("a", 600)).as("a purged key can be written again").isEqualTo(7);
        tables.versions().history().expire(700, HistoryTables.EXPIRED_PER_COMMAND_MAX);
        assertThat(store.dump()).noneMatch(row -> row.startsWith("x"));
        assertThat(tables.versions().history().purgedMs(Given.BUCKET, "a")).isEqualTo(500);
    }

    /** Each key has 100 versions, but the listing needs only one read and one seek per key. */
    @Test
    void pointInTimeListingSkipsMostHistoryRows() {
        for (int i = 0; i < 1_000; i++) {
            apply(100 + i, inline(i + 1, "k" + i % 10));
        }
        long before = store.rowsRead();
        assertThat(scan.objectsAsOf(new ListQuery(Given.BUCKET, "", "", "", 1_000), 600).items())
                .hasSize(10);
        assertThat(store.rowsRead() - before).isLessThanOrEqualTo(40);
    }

    /**
     * All keys were written after the requested time, so every page is empty but advances the
     * cursor.
     */
    @Test
    void pointInTimeListingScansBoundedRowsPerPage() {
        int rowsMax = 10;
        for (int i = 100; i < 200; i++) {
            apply(500, inline(i, "k" + i));
        }
        ObjectScan limited = new ObjectScan(new Rows(store), rowsMax);
        String after = "";
        for (int i = 109; i < 200; i += rowsMax) {
            long before = store.rowsRead();
            var page = limited.objectsAsOf(new ListQuery(Given.BUCKET, "", "", after, 1_000), 400);
            assertThat(store.rowsRead() - before).isLessThanOrEqualTo(2 * rowsMax + 2);
            assertThat(page.items()).isEmpty();
            assertThat(page.truncated()).isEqualTo(i < 199);
            after = page.continuationKey();
            assertThat(after).isEqualTo(i < 199 ? "k" + i : "");
        }
    }

    @Test
    void expiresOnlyHistoryOlderThanTheCutoff() {
        for (int i = 1; i <= 100; i++) {
            apply(i, inline(i, "a"));
        }
        tables.versions().history().expire(50, HistoryTables.EXPIRED_PER_COMMAND_MAX);
        assertThat(versionAt("a", 50)).isEqualTo(50);
        for (int i = 0; i < 10; i++) {
            tables.versions().history().expire(101, HistoryTables.EXPIRED_PER_COMMAND_MAX);
        }
        assertThat(store.dump()).noneMatch(row -> row.matches("[kjx].*"));
        assertThat(versionAt("a", 100)).isEqualTo(100);
    }

    /** A new partition owner must find the rows that are due for expiry. */
    @Test
    void expiryResumesAfterRestart() {
        apply(1, inline(1, "a"));
        apply(2, inline(2, "a"));
        HistoryTables restarted = new HistoryTables(new Rows(store));
        restarted.expire(2, HistoryTables.EXPIRED_PER_COMMAND_MAX);
        assertThat(store.dump()).anyMatch(row -> row.startsWith("k"));
        restarted.expire(3, HistoryTables.EXPIRED_PER_COMMAND_MAX);
        assertThat(store.dump()).noneMatch(row -> row.matches("[kjx].*"));
    }

    /** History that expired under a short window does not reappear when the window is extended. */
    @Test
    void tracksStartOfCompleteHistoryIndependentlyOfTheWindow() {
        HistoryTables history = tables.versions().history();
        assertThat(history.completeFromMs()).isZero();
        for (int i = 1; i <= 100; i++) {
            apply(i, inline(i, "a"));
        }
        history.expire(2, HistoryTables.EXPIRED_PER_COMMAND_MAX);
        assertThat(history.completeFromMs()).as("nothing was due").isZero();
        history.expire(20, HistoryTables.EXPIRED_PER_COMMAND_MAX);
        assertThat(new HistoryTables(new Rows(store)).completeFromMs()).isEqualTo(20);
        rows().putTimeMs(100);
        assertThat(view(1_000).history()).isEqualTo(new PartitionHistory(100, 20));
        assertThat(view(10).history()).isEqualTo(new PartitionHistory(100, 90));
        assertThat(versionAt("a", 20)).isEqualTo(20);
    }

    /**
     * A reader that misses an expired row can then detect that its timestamp is before the cutoff.
     */
    @Test
    void writesCutoffBeforeDeletingRows() {
        for (int i = 1; i <= 10; i++) {
            apply(i, inline(i, "a"));
        }
        HistoryTables history = tables.versions().history();
        List<Long> completeFromMs = new ArrayList<>();
        store.beforeDelete(() -> completeFromMs.add(history.completeFromMs()));
        history.expire(8, HistoryTables.EXPIRED_PER_COMMAND_MAX);
        assertThat(completeFromMs).isNotEmpty().containsOnly(8L);
    }

    private Rows rows() {
        return new Rows(store);
    }

    private ObjectView view(long historyWindowMs) {
        return new ServedPartitions()
                .openObjects(0, rows(), 1, historyWindowMs, ObjectScan.ROWS_AS_OF_MAX);
    }

    /**
     * Returns the number of the version current at that time, or 0 if none, and verifies its body.
     */
    private long versionAt(String key, long timeMs) {
        var row = tables.versions().findAsOf(Given.BUCKET, key, timeMs);
        if (row == null) {
            return 0;
        }
        long number = row.id().value().getLeastSignificantBits();
        assertThat(requireNonNull(row).version().body()).isEqualTo(Given.inline(number, 5));
        return number;
    }

    private static CommitObject inline(long number, String key) {
        return CommitObject.withoutAnnotations(
                Given.command(number),
                Given.BUCKET,
                key,
                Given.version(number, 5).withBody(Given.inline(number, 5)),
                new Always());
    }

    private void apply(long timeMs, ObjectCommand command) {
        ObjectState before = tables.load(command);
        tables.store(
                command,
                before,
                ObjectFold.apply(before, ObjectDecider.decide(before, command, timeMs).events()),
                new CommandTimestamp(timeMs, timeMs));
    }
}
