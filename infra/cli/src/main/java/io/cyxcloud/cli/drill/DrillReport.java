package io.cyxcloud.cli.drill;

import io.cyxcloud.events.query.PartitionDigest;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of a disaster recovery drill.
 *
 * @param objectCount objects written before the last export
 * @param objectBytes their total size
 * @param recordCount log records that were imported
 * @param wrongObjects keys of objects that were not recovered intact
 * @param lateObjectCount objects written after the last export
 * @param lateRecoveredCount how many of those were recovered; expected to be 0
 * @param differences partitions whose rows differ from before the disaster
 * @param salvaged the result of recovery without the log or the export
 * @param recoveryPointMs time from the last export to the disaster; writes in this window are lost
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
     * The result of salvaging objects from the nodes' disks alone.
     *
     * @param objectCount all objects written, before and after the last export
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

    /**
     * Returns whether the import restored everything exported and the salvage recovered every
     * object.
     */
    public boolean isFullyRecovered() {
        return wrongObjects.isEmpty() && differences.isEmpty() && salvaged.wrong().isEmpty();
    }

    /** Returns the total recovery time. */
    public long recoveryMs() {
        return importMs + startMs;
    }

    /**
     * Returns one line per partition whose rows differ. Positions are ignored, because event
     * offsets change when a log is imported.
     */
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
