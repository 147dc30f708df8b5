package io.cyxcloud.events.chunk;

/** Why a version released its entry of a pack. */
public enum PackRelease {
    /** The version was deleted or overwritten. The history still needs the entry. */
    REMOVED,
    /** The version's bytes moved. An export of the log may still refer to the entry. */
    RELOCATED,
    /** The version's bytes moved within minutes of its commit. */
    RELOCATED_EARLY,
    /** The version was purged. It may have moved out of the pack before. */
    PURGED
}
