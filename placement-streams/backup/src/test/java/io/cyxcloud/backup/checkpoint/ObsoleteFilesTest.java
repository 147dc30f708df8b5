package io.cyxcloud.backup.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.backup.archive.core.SegmentName;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.placement.checkpoint.core.KeptCheckpoints;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ObsoleteFilesTest {
    private static final KeptCheckpoints<String> KEPT =
            new KeptCheckpoints<>(
                    new KeptCheckpoints.Coverage<>(
                            5, 4, Map.of(), Set.of("data/0000000002-ab.avro")),
                    new KeptCheckpoints.Coverage<>(9, 5, Map.of(), Set.of()));

    @Test
    void selectsOnlyWhatPrecedesTheOlderCheckpoint() {
        assertThat(new ObsoleteFiles(new LogId(0, "a-b"), KEPT))
                .accepts(
                        "logs/000000-a-b/checkpoints/0000000004-ab.json",
                        "logs/000000-a-b/data/0000000004-ab.avro",
                        "logs/000000-a-b/steps/0000000004.json",
                        "logs/000000-a-b/steps/0000000005-ab.avro")
                .rejects(
                        "logs/000000-a-b/checkpoints/0000000005-ab.json",
                        "logs/000000-a-b/data/0000000002-ab.avro",
                        "logs/000000-a-b/data/0000000005-ab.avro",
                        "logs/000000-a-b/data/0000000007-ab.avro",
                        "logs/000000-a-b/steps/0000000005.json",
                        "logs/000000-a-b/steps/0000000006-ab.avro",
                        "archive/cyx.placements/0/0000000001-ab.avro");
    }

    @Test
    void anUnknownArchiveFileIsObsoleteIfAnEarlierGenerationWroteIt() {
        ObsoleteFiles obsolete = new ObsoleteFiles(new LogId(1, "new"), KEPT);
        assertThat(obsolete).rejects(archived(0));
        assertThat(obsolete.orphans())
                .accepts(archived(0), "logs/000000-old/steps/0000000077.json")
                .rejects(archived(1), archived(2));
        assertThat(new ObsoleteFiles(new LogId(0, "new"), KEPT).orphans()).rejects(archived(0));
    }

    private static String archived(long generation) {
        return "archive/cyx.placements/0/" + new SegmentName(generation, 0, 9, 1, "0".repeat(16));
    }

    @Test
    void onlyARecoveredLogDeletesAnotherLog() {
        String other = "logs/000000-other/steps/0000000077.json";
        assertThat(new ObsoleteFiles(new LogId(0, "new"), KEPT)).rejects(other);
        assertThat(new ObsoleteFiles(new LogId(1, "new"), KEPT))
                .accepts(other)
                .rejects("logs/000002-later/steps/0000000001.json");
    }
}
