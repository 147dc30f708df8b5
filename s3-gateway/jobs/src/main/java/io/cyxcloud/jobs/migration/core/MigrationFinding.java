package io.cyxcloud.jobs.migration.core;

/**
 * One line of a migration's report.
 *
 * @param bucket for an identity, its kind
 * @param key empty if it concerns the bucket; for an identity, its name
 */
public record MigrationFinding(Level level, String bucket, String key, String text) {
    public enum Level {
        /** A change that a migration would make. */
        PLANNED,
        /** A limitation, or a difference that loses no content. */
        NOTE,
        /** Something that is not carried over, or differs. */
        PROBLEM
    }
}
