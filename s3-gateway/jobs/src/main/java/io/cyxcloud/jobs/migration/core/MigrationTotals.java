package io.cyxcloud.jobs.migration.core;

import io.cyxcloud.events.value.Plural;

/**
 * The counts of a run.
 *
 * @param keys the source's keys that were compared
 * @param versions the versions and delete markers that were copied, planned or verified
 * @param bytes the size of those versions
 */
public record MigrationTotals(long keys, long versions, long bytes, long problems) {
    public static final MigrationTotals ZERO = new MigrationTotals(0, 0, 0, 0);

    public MigrationTotals plus(MigrationTotals other) {
        return new MigrationTotals(
                keys + other.keys,
                versions + other.versions,
                bytes + other.bytes,
                problems + other.problems);
    }

    public MigrationTotals minus(MigrationTotals other) {
        return plus(
                new MigrationTotals(-other.keys, -other.versions, -other.bytes, -other.problems));
    }

    /** Returns one line for people. */
    public String describe(RunMode mode) {
        String verb =
                mode == RunMode.COPY ? "copied" : mode == RunMode.DRY_RUN ? "to copy" : "verified";
        return "%s, %s %s (%s), %s"
                .formatted(
                        Plural.of(keys, "key"),
                        Plural.of(versions, "version"),
                        verb,
                        Plural.of(bytes, "byte"),
                        Plural.of(problems, "problem"));
    }
}
