package io.cyxcloud.jobs.replication;

import static io.cyxcloud.jobs.replication.KeyProgress.stateOf;

import io.cyxcloud.events.value.ReplicationStatus;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.placement.api.query.ListedVersion;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes a version's twin: the target's version that it was migrated from or to. A twin has
 * another id but the same time and ETag, and follows the copy of the previous version. The caller
 * also compares the metadata, which no listing has. Pure.
 */
final class Twins {
    private Twins() {}

    /**
     * Returns whether the target's listing is worth reading.
     *
     * @param previous the newest version that the target has received
     */
    static boolean isPossible(
            ListedVersion version, @Nullable ListedVersion previous, boolean keepsIds) {
        if (previous != null && previous.sequence() >= version.sequence()) {
            return false;
        }
        // All markers are alike, so two sides that deleted a key in one second must not be taken
        // for twins.
        return !keepsIds
                || (stateOf(version).status() != ReplicationStatus.REPLICA
                        && (!version.deleteMarker() || previous == null || hasTwin(previous)));
    }

    /** Returns whether a version that a CyxCloud target has received has another id there. */
    private static boolean hasTwin(ListedVersion received) {
        return !stateOf(received).remoteVersion().equals(received.name().text());
    }

    /** Returns whether a listing may have the twin, but lacks the copy that it must follow. */
    static boolean isStale(
            ListedVersion version,
            @Nullable ListedVersion previous,
            List<ListedKeyVersion> atTarget) {
        if (previous == null) {
            return false;
        }
        String previousId = stateOf(previous).remoteVersion();
        return atTarget.stream().noneMatch(one -> previousId.equals(one.id()))
                && atTarget.stream().anyMatch(one -> isAlike(version, one));
    }

    /**
     * Returns the id of the twin, or null if there is none or the target has a replica.
     *
     * @param atTarget the key's versions, oldest first
     */
    static @Nullable String find(
            ListedVersion version,
            @Nullable ListedVersion previous,
            List<ListedKeyVersion> atTarget,
            boolean keepsIds) {
        String id = version.name().text();
        if (keepsIds && atTarget.stream().anyMatch(one -> id.equals(one.id()))) {
            return null;
        }
        Stream<ListedKeyVersion> later = atTarget.stream();
        if (previous != null) {
            String previousId = stateOf(previous).remoteVersion();
            later = later.dropWhile(one -> !previousId.equals(one.id())).skip(1);
        }
        return later.filter(one -> isAlike(version, one))
                .findFirst()
                .map(ListedKeyVersion::id)
                .orElse(null);
    }

    /** A migration keeps the milliseconds, unless its source has shown only whole seconds. */
    private static boolean isAlike(ListedVersion version, ListedKeyVersion other) {
        return ReplicaWriter.original(version).isSameAs(other)
                && (version.modifiedMs() == other.modifiedMs()
                        || version.modifiedMs() % 1_000 == 0
                        || other.modifiedMs() % 1_000 == 0);
    }
}
