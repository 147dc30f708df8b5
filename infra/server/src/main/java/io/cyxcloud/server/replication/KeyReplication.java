package io.cyxcloud.server.replication;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.object.ObjectCommand.RecordReplication;
import io.cyxcloud.events.query.ListQuery;
import io.cyxcloud.events.query.ListedVersion;
import io.cyxcloud.events.query.VersionPage;
import io.cyxcloud.events.query.VersionsQuery;
import io.cyxcloud.events.state.BucketRow;
import io.cyxcloud.events.state.ObjectRow;
import io.cyxcloud.events.state.SettingRow;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.RecordCopy;
import io.cyxcloud.events.value.ReplicationState;
import io.cyxcloud.events.value.ReplicationStatus;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.s3.replication.core.ReplicationRules;
import io.cyxcloud.server.migration.BucketMigration;
import io.cyxcloud.server.migration.RemoteBucket;
import io.cyxcloud.server.migration.RunLedger;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Replicates the versions of one key, oldest first. A failure holds back the later ones. Blocking.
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

    /** The sequence of a version that the target must receive again; -1 if there is none. */
    private long requeued = -1;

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
        for (boolean hasMore = true; hasMore; ) {
            Deque<ListedVersion> versions = oldestFrom(next);
            hasMore = versions.size() == VERSIONS_MAX;
            for (ListedVersion version : versions) {
                next = version.sequence() + 1;
                if (scope == Scope.PENDING
                        && stateOf(version).status() == ReplicationStatus.FAILED) {
                    return problem;
                }
                try {
                    replicate(version, problem.isPresent());
                } catch (IOException e) {
                    problem = Optional.of(fail(version, e));
                }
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
        record(
                version,
                stateOf(version).with(ReplicationStatus.FAILED, stateOf(version).revision()));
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
        if (version.sequence() != requeued && !isCompared(link, scope, version)) {
            return;
        }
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
                record(version, state.with(ReplicationStatus.EXCLUDED, state.revision()));
            }
            return;
        }
        if (isHeldBack && state.status() != ReplicationStatus.REPLICA) {
            record(version, state.with(ReplicationStatus.PENDING, state.revision()));
            return;
        }
        String known =
                link.target().keepsIds()
                                && (scope.includes(Scope.DELIVERED) || receiptOf(version) != null)
                        ? version.name().text()
                        : receiptOf(version);
        String id = known != null && writer.update(version, known) ? known : send(version, rule);
        var done =
                new ReplicationState(
                        ReplicationStatus.COMPLETED,
                        state.revision(),
                        link.target().receipt(),
                        id,
                        null);
        record(version, done);
        if (delivered == null || delivered.sequence() <= version.sequence()) {
            delivered = RecordCopy.with(version, "replication", done);
        }
    }

    private String send(ListedVersion version, ReplicationRules.Rule rule) throws IOException {
        if (link.target().keepsIds()) {
            return writer.sendReplica(version, rule);
        }
        ListedVersion newest = delivered;
        if (newest != null && newest.sequence() > version.sequence()) {
            // Another store can only append, so the newest version must follow this one again.
            record(
                    newest,
                    ReplicationState.NONE.with(
                            ReplicationStatus.PENDING, stateOf(newest).revision()));
            requeued = newest.sequence();
        }
        appendedId =
                writer.append(
                        version,
                        rule,
                        appendedId != null || newest == null
                                ? appendedId
                                : stateOf(newest).remoteVersion());
        return appendedId;
    }

    private Optional<ReplicationRules.Rule> ruleFor(ListedVersion version) throws IOException {
        if (version.deleteMarker()) {
            return link.rules().forMarker(key);
        }
        ObjectRow row = link.metadata().find(link.bucket().bucket(), key, version.position()).row();
        Optional<ReplicationRules.Rule> rule =
                row == null ? Optional.empty() : link.rules().forObject(key, row.version().tags());
        if (row != null
                && rule.isPresent()
                && row.version().encryption() instanceof Encryption.CustomerKeyEncryption) {
            throw new ProtocolException(
                    "an object with a customer key (SSE-C) cannot be read; exclude it with a filter");
        }
        return rule;
    }

    private @Nullable String receiptOf(ListedVersion version) {
        return version.sequence() != requeued
                        && stateOf(version).target().equals(link.target().receipt())
                ? stateOf(version).remoteVersion()
                : null;
    }

    private static ReplicationState stateOf(ListedVersion version) {
        return ReplicationState.orNone(version.replication());
    }

    private void record(ListedVersion version, ReplicationState state) {
        if ((state.equals(stateOf(version)) && version.sequence() != requeued)
                || stateOf(version).status() == ReplicationStatus.REPLICA) {
            return;
        }
        // The state in the listing is outdated for a version that was queued again.
        ReplicationState next =
                version.sequence() == requeued && state.status() != ReplicationStatus.COMPLETED
                        ? ReplicationState.NONE.with(state.status(), state.revision())
                        : state;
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
