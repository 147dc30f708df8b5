package io.cyxcloud.jobs.replication;

import static io.cyxcloud.jobs.replication.KeyProgress.stateOf;

import io.cyxcloud.events.object.Attribute;
import io.cyxcloud.events.value.CurrentAtTarget;
import io.cyxcloud.events.value.ReplicationStatus;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.jobs.copy.RemoteVersion;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.copy.core.ListingPage;
import io.cyxcloud.jobs.replication.KeyReplication.Link;
import io.cyxcloud.placement.api.FoundVersion;
import io.cyxcloud.placement.api.query.ListedVersion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the copies of one key's versions at the target, and records how they differ. It only reads
 * the target. Blocking, and not thread-safe.
 */
final class KeyComparison {
    private final Link link;
    private final String key;
    private final Scope scope;
    private final KeyProgress progress;
    private final ReplicaWriter writer;

    /** The key's versions at the target, oldest first, once they have been listed. */
    private @Nullable List<ListedKeyVersion> atTarget;

    KeyComparison(Link link, String key, Scope scope, KeyProgress progress, ReplicaWriter writer) {
        this.link = link;
        this.key = key;
        this.scope = scope;
        this.progress = progress;
        this.writer = writer;
    }

    /** Returns the id that a version's copy has if it exists, or null if none has been written. */
    @Nullable String knownCopy(ListedVersion version) throws IOException {
        String receipt = progress.receiptOf(version);
        if (receipt != null) {
            return receipt;
        }
        String survivor = survivorOf(version);
        String twin = survivor != null ? survivor : twinOf(version);
        if (twin != null) {
            // If the version has never changed here, any difference was made at the target.
            boolean isUnchanged = stateOf(version).revision() == 0;
            progress.received(
                    version,
                    isUnchanged ? ReplicationStatus.COMPLETED : ReplicationStatus.PENDING,
                    twin);
            return twin;
        }
        return link.target().keepsIds() && scope.includes(Scope.DELIVERED)
                ? version.name().text()
                : null;
    }

    /** Returns the id of the target's version that a migration made equal to this one, or null. */
    private @Nullable String twinOf(ListedVersion version) throws IOException {
        ListedVersion previous = progress.delivered();
        boolean keepsIds = link.target().keepsIds();
        // An ordinary write is spared the listing.
        boolean mayBeImported =
                scope.includes(Scope.EXISTING) || version.modifiedMs() <= link.document().atMs();
        if (!mayBeImported || !Twins.isPossible(version, previous, keepsIds)) {
            return null;
        }
        // A replica takes its place by its time, so twins can follow one that this run has sent.
        if (atTarget == null || (keepsIds && Twins.isStale(version, previous, atTarget))) {
            atTarget = ListingPage.oldestFirst(link.to().versionsOf(key));
        }
        List<ListedKeyVersion> candidates = new ArrayList<>(atTarget);
        while (true) {
            String twin = Twins.find(version, previous, candidates, keepsIds);
            if (twin == null || (keepsIds && existsHere(twin))) {
                return null;
            }
            if (version.deleteMarker() || writer.hasSameMetadata(version, twin)) {
                return twin;
            }
            candidates.removeIf(one -> twin.equals(one.id()));
        }
    }

    /**
     * Returns the id of an undeleted version if a CyxCloud target still has it, or null. Its
     * receipt was deleted with it, and it may have been a replica of the target's.
     */
    private @Nullable String survivorOf(ListedVersion version) throws IOException {
        if (!link.target().keepsIds() || !stateOf(version).wasUndeleted()) {
            return null;
        }
        if (atTarget == null) {
            atTarget = ListingPage.oldestFirst(link.to().versionsOf(key));
        }
        String id = version.name().text();
        ListedKeyVersion original = ReplicaWriter.original(version);
        return atTarget.stream().anyMatch(one -> id.equals(one.id()) && original.isSameAs(one))
                ? id
                : null;
    }

    /**
     * An id that both sides have belongs to an original and its replica, however alike others are.
     */
    private boolean existsHere(String id) {
        FoundVersion found =
                link.metadata().find(link.bucket().bucket(), key, VersionName.parse(id));
        return found.row() != null || found.marker() != null;
    }

    /** Returns whether another store still hides an object whose delete marker was removed here. */
    boolean isUndeleted(ListedVersion version) throws IOException {
        return stateOf(version).current() == CurrentAtTarget.UNCHECKED
                && !link.target().keepsIds()
                && !version.deleteMarker()
                && writer.current(key) == null;
    }

    /** Returns whether a later version has taken the only place that the target has for the key. */
    boolean isReplaced(ListedVersion version, String remoteId) {
        ListedVersion delivered = progress.delivered();
        return remoteId.equals(ReplicaWriter.UNVERSIONED)
                && delivered != null
                && delivered.sequence() > version.sequence();
    }

    /** Records how a copy differs. Clients may have written at the target, so nothing is undone. */
    void check(ListedVersion version, String remoteId, Set<Attribute> changed) throws IOException {
        String exception = "";
        if (!changed.isEmpty()) {
            exception = "its copy differs in the " + RemoteVersion.labels(changed);
        } else if (remoteId.equals(ReplicaWriter.UNVERSIONED) && version.sizeBytes() > 0) {
            exception = "the target keeps only the newest version of this key";
        }
        boolean isHidden = version.latest() && !writer.isCurrent(version, remoteId);
        progress.conclude(
                version,
                ReplicationStatus.COMPLETED,
                exception,
                isHidden ? CurrentAtTarget.DIFFERENT : CurrentAtTarget.ASSUMED);
    }

    /** Checks whether a replica's original is current, if the target is where it came from. */
    void checkReplica(ListedVersion version) throws IOException {
        String id = version.name().text();
        boolean isHidden =
                link.target().keepsIds()
                        && !writer.isCurrent(version, id)
                        && link.to().versionsOf(key).stream().anyMatch(one -> id.equals(one.id()));
        progress.conclude(
                version,
                ReplicationStatus.REPLICA,
                "",
                isHidden ? CurrentAtTarget.DIFFERENT : CurrentAtTarget.ASSUMED);
    }
}
