package io.cyxcloud.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.DirectoryBackupStore;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.SampleExport;
import io.cyxcloud.backup.format.core.CheckpointManifest;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.backup.format.core.StepManifest;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.topic.Topics;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestorePlannerTest {
    private static final LogId FIRST = new LogId(0, "a");

    @TempDir private Path directory;

    @Test
    void usesOnlyStepsBeforeTheFirstCheckpointAndIgnoresAnIncompleteTail() throws IOException {
        var _ = steps(FIRST, 2).add(3, false, List.of(record(2)));

        RestorePlan plan = choose();

        assertThat(plan.checkpoint()).isNull();
        assertThat(plan.loss()).isNull();
        assertThat(offsets(plan)).containsExactly(0L, 1L);
    }

    @Test
    void usesThePreviousCheckpointIfTheNewestIsDamaged() throws IOException {
        var _ = steps(FIRST, 5);
        var _ = checkpoint(FIRST, 2);
        CheckpointManifest newest = checkpoint(FIRST, 4);
        backup(FIRST).files().delete("steps/" + StepManifest.manifestName(1));
        assertThat(offsets(choose())).containsExactly(3L, 4L);

        damage(FIRST, newest.files().getFirst().name());

        RestorePlan plan = choose();
        assertThat(offsets(plan)).containsExactly(1L, 2L, 3L, 4L);
        assertThat(plan.warnings()).singleElement().asString().contains("is damaged");
        assertThat(plan.loss()).isNull();
    }

    @Test
    void stopsBeforeADamagedOrMissingStep() throws IOException {
        var _ = steps(FIRST, 5);
        damage(FIRST, "steps/" + backup(FIRST).steps().read(4).manifest().file());
        assertThat(choose().recoveryPointMs()).isEqualTo(3);
        assertThat(choose().loss()).contains("is damaged");

        backup(FIRST).files().delete("steps/" + StepManifest.manifestName(2));
        assertThat(choose().recoveryPointMs()).isEqualTo(1);
        assertThat(choose().loss()).contains("is missing");
    }

    @Test
    void rejectsTruncatedStepsWithoutAnIntactCheckpoint() throws IOException {
        var _ = steps(FIRST, 3);
        damage(FIRST, checkpoint(FIRST, 2).files().getLast().name());
        backup(FIRST).files().delete("steps/" + StepManifest.manifestName(1));

        assertThatThrownBy(this::choose).hasMessageContaining("cannot be restored");
    }

    @Test
    void prefersALaterGenerationAndReportsOneThatIsUnusable() throws IOException {
        LogId second = new LogId(1, "b");
        var _ = steps(FIRST, 2);
        var _ = steps(second, 3);
        assertThat(choose().backup().id()).isEqualTo(second);

        backup(second).files().delete("steps/" + StepManifest.manifestName(1));
        assertThat(choose().backup().id()).isEqualTo(FIRST);
        assertThat(choose().loss()).contains(second.toString());
    }

    @Test
    void asksIfNoLogReplacesTheOthers() throws IOException {
        var _ = steps(FIRST, 3);
        var _ = steps(new LogId(1, "b"), 2);

        assertThatThrownBy(this::choose).hasMessageContainingAll("000000-a", "000001-b", "--log");
        assertThat(RestorePlanner.choose(root(), FIRST, _ -> {}).recoveryPointMs()).isEqualTo(3);
    }

    @Test
    void findsAGrowthInAnyLog() throws IOException {
        var last =
                new LoggedRecord(
                        Topics.OBJECT_COMMANDS.baseName(), 11, 0, 0, null, null, List.of());
        var _ = steps(FIRST, 1).add(2, true, List.of(last));
        var _ = steps(new LogId(1, "b"), 1);
        damage(new LogId(1, "b"), "steps/" + StepManifest.manifestName(1));

        assertThat(RestorePlanner.growthFactor(root(), 3, _ -> {})).isEqualTo(4);
        assertThat(RestorePlanner.growthFactor(root(), 12, _ -> {})).isOne();
        assertThat(RestorePlanner.growthFactor(root(), 24, _ -> {})).isOne();
    }

    private RestorePlan choose() throws IOException {
        return RestorePlanner.choose(root(), null, _ -> {});
    }

    /** Step n has the record at offset n - 1, and the time n. */
    private SampleExport steps(LogId id, int count) throws IOException {
        SampleExport export = new SampleExport(backup(id).files().under("steps/"));
        for (int number = 1; number <= count; number++) {
            var _ = export.add(number, true, List.of(record(number - 1)));
        }
        return export;
    }

    private CheckpointManifest checkpoint(LogId id, long step) throws IOException {
        return SampleExport.addCheckpoint(
                backup(id), step, List.of(record(step - 1)), List.of(), Map.of());
    }

    private void damage(LogId id, String name) throws IOException {
        backup(id).files().delete(name);
        assertThat(backup(id).files().create(name, new byte[1])).isTrue();
    }

    private static List<Long> offsets(RestorePlan plan) throws IOException {
        List<Long> offsets = new ArrayList<>();
        plan.readRecords(record -> offsets.add(record.offset()));
        return offsets;
    }

    private static LoggedRecord record(long offset) {
        return new LoggedRecord(
                Topics.BUCKET_COMMANDS.baseName(), 0, offset, 0, null, null, List.of());
    }

    private LogBackup backup(LogId id) {
        return new LogBackup(root(), id);
    }

    private BackupStore root() {
        return new DirectoryBackupStore(directory);
    }
}
