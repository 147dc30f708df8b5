package io.cyxcloud.events.value;

/**
 * The settings that the object and chunk folds read. They come from the log, so that a replay does
 * not depend on the local configuration.
 *
 * @param historyWindowMs how long superseded versions stay readable
 * @param unplacedRetentionMs how long shards without a placement are kept
 */
public record FoldSettings(long historyWindowMs, long unplacedRetentionMs) {
    public FoldSettings {
        if (historyWindowMs < 0 || unplacedRetentionMs < 1) {
            throw new IllegalArgumentException("expected positive times");
        }
    }

    /** Returns the settings that keep everything that these or the others keep. */
    public FoldSettings merge(FoldSettings other) {
        return new FoldSettings(
                Math.max(historyWindowMs, other.historyWindowMs),
                Math.max(unplacedRetentionMs, other.unplacedRetentionMs));
    }
}
