package io.cyxcloud.jobs.replication;

import io.cyxcloud.events.object.ObjectCommand.RecordReplication;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.CurrentAtTarget;
import io.cyxcloud.events.value.ReplicationState;
import io.cyxcloud.events.value.ReplicationStatus;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.jobs.replication.KeyReplication.Link;
import io.cyxcloud.placement.api.query.ListedVersion;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Records the replication states of one key's versions during a run, and applies them to the
 * versions that were listed before. Blocking, and not thread-safe.
 */
final class KeyProgress {
    /** The reason is stored with the version, and the target chooses its text. */
    private static final int REASON_CHARS_MAX = 200;

    private final Link link;
    private final String key;

    /** The newest version that the target has received. */
    private @Nullable ListedVersion delivered;

    /** The states that this run has recorded and still needs, by sequence. */
    private final Map<Long, ReplicationState> recorded = new HashMap<>();

    KeyProgress(Link link, String key) {
        this.link = link;
        this.key = key;
    }

    @Nullable ListedVersion delivered() {
        return delivered;
    }

    /** Finds {@link #delivered} among versions that are listed newest first. */
    void noteListed(ListedVersion version) {
        if (delivered == null && receiptOf(version) != null) {
            delivered = version;
        }
    }

    /** Drops the recorded state of a version that the run has passed. */
    void forget(ListedVersion version) {
        recorded.remove(version.sequence());
    }

    static ReplicationState stateOf(ListedVersion version) {
        return ReplicationState.orNone(version.replication());
    }

    ListedVersion updated(ListedVersion listed) {
        return listed.withReplication(recorded.getOrDefault(listed.sequence(), stateOf(listed)));
    }

    @Nullable String receiptOf(ListedVersion version) {
        return stateOf(version).target().equals(link.target().receipt())
                ? stateOf(version).remoteVersion()
                : null;
    }

    void received(ListedVersion version, ReplicationStatus status, String id) {
        record(version, stateWith(version, status).withCopy(link.target().receipt(), id));
        if (delivered == null || delivered.sequence() <= version.sequence()) {
            delivered = updated(version);
        }
    }

    /** Queues a version, and forgets its copy. */
    void requeue(ListedVersion version) {
        ReplicationState state = stateOf(version);
        record(
                version,
                ReplicationState.of(ReplicationStatus.PENDING, state.replicaOf())
                        .with(ReplicationStatus.PENDING, state.revision()));
    }

    /** Records the state that a version was listed with again, except for its exception. */
    void restore(ListedVersion version, String exception) {
        record(version, stateOf(version).withException(exception));
    }

    /** A completed version stays completed, so that a later comparison sends nothing. */
    void except(ListedVersion version, String reason) {
        boolean isCompleted = stateOf(updated(version)).status() == ReplicationStatus.COMPLETED;
        conclude(
                version,
                isCompleted ? ReplicationStatus.COMPLETED : ReplicationStatus.FAILED,
                reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX)),
                CurrentAtTarget.ASSUMED);
    }

    /** Records the outcome of an attempt. A replica keeps its status. */
    void conclude(
            ListedVersion version,
            ReplicationStatus status,
            String exception,
            CurrentAtTarget current) {
        boolean isReplica = stateOf(version).status() == ReplicationStatus.REPLICA;
        record(
                version,
                stateWith(version, isReplica ? ReplicationStatus.REPLICA : status)
                        .withException(exception)
                        .withCurrent(current));
    }

    private ReplicationState stateWith(ListedVersion version, ReplicationStatus status) {
        return stateOf(updated(version)).with(status, stateOf(version).revision());
    }

    private void record(ListedVersion version, ReplicationState next) {
        if (next.equals(stateOf(updated(version)))
                || (stateOf(version).status() == ReplicationStatus.REPLICA
                        && next.status() != ReplicationStatus.REPLICA)) {
            return;
        }
        recorded.put(version.sequence(), next);
        // A rejection means that the version or the bucket has been deleted.
        var _ =
                link.metadata()
                        .execute(
                                new RecordReplication(
                                        new CommandId(UUID.randomUUID()),
                                        link.bucket().bucket(),
                                        key,
                                        new ExactVersion(version.sequence(), version.id()),
                                        next,
                                        RequestOrigin.system("replication", link.bucket().name())));
    }
}
