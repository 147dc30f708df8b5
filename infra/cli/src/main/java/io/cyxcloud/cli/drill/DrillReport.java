package io.cyxcloud.cli.drill;

import io.cyxcloud.placement.api.query.PartitionDigest;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of a disaster recovery drill.
 *
 * @param objectCount objects written before the last backup that the drill waited for
 * @param objectBytes their total size
 * @param recordCount log records that were restored
 * @param wrongObjects keys of objects that were not recovered intact
 * @param lateObjectCount objects written directly before the disaster
 * @param lateRecoveredCount how many of those were recovered
 * @param differences partitions whose rows differ from before the disaster, and repeated events
 * @param salvaged the result of recovery without brokers
 * @param recoveryPointMs time from the last backup to the disaster; writes in this window are lost
 * @param importMs time until the new brokers had the log
 * @param startMs additional time until every role was serving and an object was read
 */
public record DrillReport(
        int objectCount,
        long objectBytes,
        long recordCount,
        List<String> wrongObjects,
        int lateObjectCount,
        int lateRecoveredCount,
        List<String> differences,
        Salvaged salvaged,
        long recoveryPointMs,
        long importMs,
        long startMs) {
    /**
     * The result of salvaging objects from the disks alone.
     *
     * @param objectCount the objects that were looked for
     * @param wrong keys of objects that were not recovered intact
     */
    public record Salvaged(int objectCount, List<String> wrong) {
        public Salvaged {
            wrong = List.copyOf(wrong);
        }
    }

    public DrillReport {
        wrongObjects = List.copyOf(wrongObjects);
        differences = List.copyOf(differences);
    }

    /** Returns whether everything backed up was restored and the salvage recovered every object. */
    public boolean isFullyRecovered() {
        return wrongObjects.isEmpty() && differences.isEmpty() && salvaged.wrong().isEmpty();
    }

    /** Returns the total recovery time. */
    public long recoveryMs() {
        return importMs + startMs;
    }

    /** Returns one line per partition whose rows differ. */
    static List<String> differences(List<PartitionDigest> before, List<PartitionDigest> after) {
        List<String> lines = new ArrayList<>();
        for (PartitionDigest one : before) {
            boolean same =
                    after.stream()
                            .anyMatch(other ->
                                    other.table() == one.table()
                                            && other.partition() == one.partition()
                                            && other.rowCount() == one.rowCount()
                                            && other.digest().equals(one.digest()));
            if (!same) {
                lines.add(one.table() + "-" + one.partition());
            }
        }
        return lines;
    }
}
