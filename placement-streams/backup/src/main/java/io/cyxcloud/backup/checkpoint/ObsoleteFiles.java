package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.backup.archive.FileArchive;
import io.cyxcloud.backup.archive.core.SegmentName;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.placement.checkpoint.core.KeptCheckpoints;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Selects the backup files that two verified checkpoints replace: the earlier files of their own
 * log, and the files of the logs that it was recovered or reconciled from. A log of generation 0
 * has no predecessor, so empty brokers never delete another log's backup. Pure.
 */
record ObsoleteFiles(LogId log, KeptCheckpoints<?> kept) implements Predicate<String> {
    private static final Pattern NAME = Pattern.compile("logs/([^/]+)/(\\w+)/(\\d{10})[-.].*");

    /**
     * Returns the selection for files that this log does not know. It adds those that an earlier
     * generation archived after the recovery point; this log has archived what remains of them.
     */
    Predicate<String> orphans() {
        return or(name ->
                name.startsWith(FileArchive.DIRECTORY)
                        && SegmentName.parse(name.substring(name.lastIndexOf('/') + 1))
                                .filter(file -> file.generation() < log.generation())
                                .isPresent());
    }

    @Override
    public boolean test(String name) {
        Matcher match = NAME.matcher(name);
        LogId owner = match.matches() ? LogId.parse(match.group(1)).orElse(null) : null;
        if (owner == null) {
            return false;
        }
        if (!owner.equals(log)) {
            return log.generation() > 0 && owner.generation() <= log.generation();
        }
        KeptCheckpoints.FileKind kind =
                !match.group(2).equals("steps")
                        ? KeptCheckpoints.FileKind.CHECKPOINT
                        : name.endsWith(".json")
                                ? KeptCheckpoints.FileKind.STEP_MANIFEST
                                : KeptCheckpoints.FileKind.STEP_RECORDS;
        return kept.isObsolete(
                kind, Long.parseLong(match.group(3)), name.substring(match.start(2)));
    }
}
