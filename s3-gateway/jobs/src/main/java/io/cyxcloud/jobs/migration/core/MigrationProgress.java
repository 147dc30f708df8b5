package io.cyxcloud.jobs.migration.core;

import java.util.List;
import java.util.Map;

/**
 * How far a run has come. A run that resumes from it repeats at most one page of the listing.
 *
 * @param page the query parameters of the first unfinished page
 * @param finishedKey a key on that page that was finished with the previous one, or empty
 * @param findings the first few notes and problems
 * @param uploads the keys of the open multipart uploads, by upload id
 */
public record MigrationProgress(
        Map<String, String> page,
        String finishedKey,
        MigrationTotals totals,
        List<MigrationFinding> findings,
        Map<String, String> uploads) {
    public static final MigrationProgress START =
            new MigrationProgress(Map.of(), "", MigrationTotals.ZERO, List.of(), Map.of());
}
