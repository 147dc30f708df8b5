package io.cyxcloud.jobs.replication;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.object.ObjectCommand.RecordReplication;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.ReplicationState;
import io.cyxcloud.events.value.ReplicationStatus;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.jobs.copy.RemoteBucket;
import io.cyxcloud.jobs.migration.BucketMigration;
import io.cyxcloud.jobs.migration.RunLedger;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ListedVersion;
import io.cyxcloud.placement.api.query.VersionPage;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.SettingRow;
import io.cyxcloud.s3.replication.core.ReplicationRules;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Replicates the versions of one key, oldest first. A version that has not reached the target holds
 * back the later ones. Blocking.
 */
final class KeyReplication {
    /** What the keys of one batch share. */
    record Link(
            Metadata metadata,
            BucketRow bucket,
            ReplicationTarget target,
            SettingRow document,
            ReplicationRules rules,
            RemoteBucket from,
            RemoteBucket to,
            RunLedger ledger) {}

    /** Bounds memory. A key with more versions is listed several times. */
    private static final int VERSIONS_MAX = 5_000;

    private final Link link;
    private final String key;
    private final Scope scope;
    private final ReplicaWriter writer;

    /** The newest version that the target has received. */
    private @Nullable ListedVersion delivered;

    /** The states that this run has recorded and still needs, by sequence. */
    private final Map<Long, ReplicationState> recorded = new HashMap<>();

    /** The id at the target of the version that this run has appended last. */
    private @Nullable String appendedId;

    KeyReplication(Link link, String key, Scope scope) {
        this.link = link;
        this.key = key;
        this.scope = scope;
        this.writer = new ReplicaWriter(link);
    }

    /**
     * Replicates the versions from a sequence on.
     *
     * @return why a version has failed, if one has
     * @throws IOException if either side is unavailable
     */
    Optional<String> run(long fromSequence) throws IOException {
        long next = fromSequence;
        Optional<String> problem = Optional.empty();
        boolean isHeldBack = false;
        for (boolean hasMore = true; hasMore; ) {
            Deque<ListedVersion> versions = oldestFrom(next);
            hasMore = versions.size() == VERSIONS_MAX;
            for (ListedVersion listed : versions) {
                ListedVersion version = updated(listed);
                next = version.sequence() + 1;
                boolean isWaiting =
                        scope == Scope.PENDING
                                && (stateOf(version).status() == ReplicationStatus.FAILED
                                        || (isHeldBack && receiptOf(version) == null));
                try {
                    if (!isWaiting && isCompared(link, scope, version)) {
                        replicate(version, isHeldBack);
                    }
                } catch (IOException e) {
                    problem = Optional.of(fail(version, e));
                }
                version = updated(version);
                isHeldBack |=
                        stateOf(version).status() == ReplicationStatus.FAILED
                                && receiptOf(version) == null;
                recorded.remove(version.sequence());
            }
        }
        return problem;
    }

    private String fail(ListedVersion version, IOException cause) throws IOException {
        // A replica cannot be queued, so the comparison must not pass it.
        if (Thread.currentThread().isInterrupted()
                || stateOf(version).status() == ReplicationStatus.REPLICA) {
            throw new IOException(key + ": " + cause.getMessage(), cause);
        }
        BucketMigration.probe(link.from().client(), link.from().name());
        BucketMigration.probe(link.to().client(), link.to().name());
        record(version, ReplicationStatus.FAILED);
        return key + ": " + cause.getMessage();
    }

    /** Lists the key, and finds {@link #delivered}. */
    private Deque<ListedVersion> oldestFrom(long sequence) {
        Deque<ListedVersion> found = new ArrayDeque<>();
        // Longer keys follow, so the first page is small.
        var query = new VersionsQuery(link.bucket().bucket(), key, "", "", null, 4);
        while (true) {
            VersionPage page = link.metadata().versions(query);
            for (ListedVersion version : page.entries()) {
                if (!version.key().equals(key)) {
                    return found;
                }
                if (delivered == null && receiptOf(version) != null) {
                    delivered = version;
                }
                if (version.sequence() >= sequence) {
                    found.addFirst(version);
                    if (found.size() > VERSIONS_MAX) {
                        found.removeLast();
                    }
                } else if (delivered != null || link.target().keepsIds()) {
                    return found;
                }
            }
            if (!page.truncated()) {
                return found;
            }
            query =
                    new VersionsQuery(
                            query.bucket(),
                            key,
                            "",
                            page.nextKeyMarker(),
                            page.nextVersionMarker(),
                            Math.min(ListQuery.KEYS_MAX, 8 * query.entriesMax()));
        }
    }

    /** Returns whether a comparison must look at a version, if a rule selects it. */
    static boolean isCompared(Link link, Scope scope, ListedVersion version) {
        ReplicationState state = stateOf(version);
        return switch (state.status()) {
            case PENDING, FAILED -> true;
            case REPLICA -> scope == Scope.REPLICAS && link.target().keepsIds();
            case COMPLETED ->
                    scope.includes(Scope.DELIVERED)
                            || (scope == Scope.EXISTING
                                    && !state.target().equals(link.target().receipt()));
            case EXCLUDED ->
                    scope.includes(Scope.EXISTING)
                            && link.rules().enabled().stream()
                                    .anyMatch(rule ->
                                            rule.existing()
                                                    && version.key().startsWith(rule.prefix()));
        };
    }

    private void replicate(ListedVersion version, boolean isHeldBack) throws IOException {
        ReplicationState state = stateOf(version);
        ReplicationRules.Rule rule =
                ruleFor(version)
                        .filter(one ->
                                one.existing() || state.status() != ReplicationStatus.EXCLUDED)
                        .orElse(null);
        if (rule == null) {
            // The version may have been written under newer rules.
            if (state.isQueued()
                    && link.metadata()
                            .setting(link.bucket().name(), BucketSetting.REPLICATION)
                            .filter(link.document()::equals)
                            .isPresent()) {
                record(version, ReplicationStatus.EXCLUDED);
            }
            return;
        }

        String known =
                link.target().keepsIds()
                                && (scope.includes(Scope.DELIVERED) || receiptOf(version) != null)
                        ? version.name().text()
                        : receiptOf(version);
        if (known != null && writer.update(version, known)) {
            received(version, ReplicationStatus.COMPLETED, known);
            return;
        }
        // An interrupted copy must not be taken for the complete one that the target has lost.
        if (isHeldBack || !state.target().isEmpty()) {
            requeue(version);
        }
        if (!isHeldBack || state.status() == ReplicationStatus.REPLICA) {
            send(updated(version), rule);
        }
    }

    private void send(ListedVersion version, ReplicationRules.Rule rule) throws IOException {
        if (link.target().keepsIds()) {
            writer.sendReplica(version, rule);
            received(version, ReplicationStatus.COMPLETED, version.name().text());
            return;
        }
        ListedVersion newest = delivered;
        if (newest != null && newest.sequence() > version.sequence()) {
            // Another store can only append, so the newest version must follow this one again.
            // No later revocation would reach its first copy.
            writer.revokeGrants(newest, stateOf(newest).remoteVersion());
            requeue(newest);
        }
        String previousId =
                appendedId != null || newest == null ? appendedId : stateOf(newest).remoteVersion();
        writer.append(
                version,
                rule,
                previousId,
                id -> {
                    appendedId = id;
                    received(version, ReplicationStatus.PENDING, id);
                });
        record(version, ReplicationStatus.COMPLETED);
    }

    private void received(ListedVersion version, ReplicationStatus status, String id) {
        record(
                version,
                new ReplicationState(
                        status, stateOf(version).revision(), link.target().receipt(), id, null));
        if (delivered == null || delivered.sequence() <= version.sequence()) {
            delivered = updated(version);
        }
    }

    /** Queues a version, and forgets its copy. */
    private void requeue(ListedVersion version) {
        record(
                version,
                ReplicationState.NONE.with(ReplicationStatus.PENDING, stateOf(version).revision()));
    }

    private Optional<ReplicationRules.Rule> ruleFor(ListedVersion version) throws IOException {
        if (version.deleteMarker()) {
            return link.rules().forMarker(key);
        }
        ObjectRow row = link.metadata().find(link.bucket().bucket(), key, version.position()).row();
        Optional<ReplicationRules.Rule> rule =
                row == null
                        ? Optional.empty()
                        : link.rules().forObject(key, row.version().attributes().tags());
        if (row != null
                && rule.isPresent()
                && row.version().attributes().encryption()
                        instanceof Encryption.CustomerKeyEncryption) {
            throw new ProtocolException(
                    "an object with a customer key (SSE-C) cannot be read; exclude it with a filter");
        }
        return rule;
    }

    private @Nullable String receiptOf(ListedVersion version) {
        return stateOf(version).target().equals(link.target().receipt())
                ? stateOf(version).remoteVersion()
                : null;
    }

    private static ReplicationState stateOf(ListedVersion version) {
        return ReplicationState.orNone(version.replication());
    }

    private ListedVersion updated(ListedVersion listed) {
        return listed.withReplication(recorded.getOrDefault(listed.sequence(), stateOf(listed)));
    }

    private void record(ListedVersion version, ReplicationStatus status) {
        record(version, stateOf(updated(version)).with(status, stateOf(version).revision()));
    }

    private void record(ListedVersion version, ReplicationState next) {
        if (next.equals(stateOf(updated(version)))
                || stateOf(version).status() == ReplicationStatus.REPLICA) {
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
