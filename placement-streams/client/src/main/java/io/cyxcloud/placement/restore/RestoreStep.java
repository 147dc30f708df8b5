package io.cyxcloud.placement.restore;

import io.cyxcloud.placement.restore.core.KeyChange;

/**
 * What a restore did with one key.
 *
 * @param action restore, replace or delete
 * @param detail the id of an undeleted version, and what it has lost or why it was skipped
 */
public record RestoreStep(String key, String action, Outcome outcome, String detail) {
    public static final String REPLACES_NULL_VERSION =
            "it would replace an older null version; enable versioning, then repeat this";

    /** The result of undoing a change. */
    public enum Outcome {
        /** The change would be undone, but this is a dry run. */
        PLANNED,
        MADE,
        /** The key was modified after the restore's start, and is left unchanged. */
        OVERTAKEN,
        /** The change cannot be undone. */
        IMPOSSIBLE
    }

    static RestoreStep of(KeyChange change, Outcome outcome, String detail) {
        String action =
                change.before() == null ? "delete" : change.after() == null ? "restore" : "replace";
        return new RestoreStep(change.key(), action, outcome, detail);
    }

    RestoreStep withDetail(String text) {
        return new RestoreStep(key, action, outcome, text);
    }

    /** Returns whether the change was made or planned. */
    public boolean changes() {
        return outcome == Outcome.MADE || outcome == Outcome.PLANNED;
    }
}
