package io.cyxcloud.tools.audit.core;

/** The kinds of audit finding. */
public enum FindingKind {
    /** An object references the chunk, but metadata has no placement for it. */
    CHUNK_UNKNOWN("the chunk is missing from metadata"),
    BELOW_QUORUM("fewer shards are available than the write quorum"),
    INCOMPLETE("some shards are unavailable"),
    MISPLACED("shard placement violates the storage class"),
    OUTSIDE_REGION("shards are outside the bucket's region"),
    SHARD_ABSENT("the shard is in metadata but not on the disk"),
    SHARD_UNCOUNTED("the shard is on the disk but not counted in metadata"),
    SHARD_WRONG_SIZE("the shard's length does not match its chunk"),
    SHARD_CORRUPT("the shard is corrupt"),
    DISK_UNRESPONSIVE("the disk did not respond, so its shards were not checked");

    private final String text;

    FindingKind(String text) {
        this.text = text;
    }

    /** Returns a one-line description for operators. */
    public String text() {
        return text;
    }
}
