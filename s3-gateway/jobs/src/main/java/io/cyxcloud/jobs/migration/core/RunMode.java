package io.cyxcloud.jobs.migration.core;

/** What a run does about the differences between two buckets. */
public enum RunMode {
    /** Removes them. */
    COPY,
    /** Reports what a copy would do. */
    DRY_RUN,
    /** Reports them as problems, without reading content. */
    VERIFY_METADATA,
    /** Reports them as problems, and compares every byte. */
    VERIFY_CONTENT
}
