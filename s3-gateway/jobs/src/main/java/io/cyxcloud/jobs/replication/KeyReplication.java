package io.cyxcloud.jobs.replication;

import static io.cyxcloud.jobs.replication.KeyProgress.stateOf;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.object.Attribute;
import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.value.CurrentAtTarget;
import io.cyxcloud.events.value.ReplicationState;
import io.cyxcloud.events.value.ReplicationStatus;
import io.cyxcloud.jobs.copy.RemoteBucket;
import io.cyxcloud.jobs.copy.UncopyableVersionException;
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
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Replicates the versions of one key, oldest first. A version that has not reached the target holds
 * back the later ones, unless it never can: that is recorded as an exception. Blocking.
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
    private final KeyProgress progress;
    private final KeyComparison comparison;

    /** The id at the target of the version that this run has appended last. */
    private @Nullable String appendedId;

    KeyReplication(Link link, String key, Scope scope) {
        this.link = link;
        this.key = key;
        this.scope = scope;
        this.writer = new ReplicaWriter(link);
        this.progress = new KeyProgress(link, key);
        this.comparison = new KeyComparison(link, key, scope, progress, writer);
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
                ListedVersion version = progress.updated(listed);
                next = version.sequence() + 1;
                boolean isWaiting =
                        scope == Scope.PENDING
                                && (stateOf(version).isFailing()
                                        || (isHeldBack && progress.receiptOf(version) == null));
                try {
                    if (!isWaiting && isCompared(link, scope, version)) {
                        replicate(version, isHeldBack);
                    }
                } catch (IOException e) {
                    if (fail(version, e)) {
                        problem = Optional.of(key + ": " + e.getMessage());
                    }
                }
                version = progress.updated(version);
                isHeldBack |= stateOf(version).isFailing() && progress.receiptOf(version) == null;
                progress.forget(version);
            }
        }
        return problem;
    }

    /** Records a failure, and returns whether the version is tried again. */
    private boolean fail(ListedVersion version, IOException cause) throws IOException {
        // CyxCloud keeps every attribute of a copy, once its bucket's settings allow that.
        boolean awaitsSettings =
                link.target().keepsIds()
                        && cause instanceof UncopyableVersionException uncopyable
                        && uncopyable.isLossAtTarget();
        boolean isPermanent = Refusals.isPermanent(cause) && !awaitsSettings;
        // A replica cannot be queued. Nor can a completed version, because the next attempt would
        // send its attributes over those of its copy. So the comparison must not pass them.
        ReplicationStatus status = stateOf(progress.updated(version)).status();
        boolean isComparedOnly =
                status == ReplicationStatus.REPLICA || status == ReplicationStatus.COMPLETED;
        if (Thread.currentThread().isInterrupted() || (isComparedOnly && !isPermanent)) {
            throw new IOException(key + ": " + cause.getMessage(), cause);
        }
        BucketMigration.probe(link.from().client(), link.from().name());
        BucketMigration.probe(link.to().client(), link.to().name());
        if (isPermanent) {
            progress.except(version, String.valueOf(cause.getMessage()));
        } else {
            progress.conclude(
                    version,
                    ReplicationStatus.FAILED,
                    "",
                    stateOf(progress.updated(version)).current());
        }
        return !isPermanent;
    }

    /** Lists the key, and finds {@link KeyProgress#delivered}. */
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
                progress.noteListed(version);
                if (version.sequence() >= sequence) {
                    found.addFirst(version);
                    if (found.size() > VERSIONS_MAX) {
                        found.removeLast();
                    }
                } else if (progress.delivered() != null || link.target().keepsIds()) {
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
        if (state.isQueued() || (scope.includes(Scope.EXISTING) && !isSettled(state))) {
            return true;
        }
        return switch (state.status()) {
            case PENDING, FAILED -> false;
            case REPLICA -> isResent(link, scope);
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

    private static boolean isResent(Link link, Scope scope) {
        return scope == Scope.REPLICAS && link.target().keepsIds();
    }

    private void replicate(ListedVersion version, boolean isHeldBack) throws IOException {
        ReplicationState state = stateOf(version);
        boolean isReplica = state.status() == ReplicationStatus.REPLICA;
        if (isReplica && !isResent(link, scope)) {
            comparison.checkReplica(version);
            return;
        }
        ReplicationRules.Rule rule =
                ruleFor(version)
                        .filter(one ->
                                one.existing() || state.status() != ReplicationStatus.EXCLUDED)
                        .orElse(null);
        if (rule == null) {
            // The version may have been written under newer rules.
            if ((state.isQueued() || !state.difference().isEmpty())
                    && link.metadata()
                            .setting(link.bucket().name(), BucketSetting.REPLICATION)
                            .filter(link.document()::equals)
                            .isPresent()) {
                progress.conclude(version, ReplicationStatus.EXCLUDED, "", CurrentAtTarget.ASSUMED);
            }
            return;
        }

        String known = comparison.knownCopy(version);
        if (known != null && comparison.isUndeleted(version)) {
            // The marker stays at the target, because nothing is ever removed there.
            var _ = writer.revokeGrants(version, known);
        } else if (known != null) {
            Optional<Set<Attribute>> changed =
                    comparison.isReplaced(version, known)
                            ? Optional.of(Set.of())
                            : writer.update(progress.updated(version), known);
            if (changed.isPresent()) {
                progress.received(version, ReplicationStatus.COMPLETED, known);
                comparison.check(version, known, isReplica ? Set.of() : changed.get());
                return;
            }
            if (!scope.includes(Scope.DELIVERED)) {
                // It may have been purged there, which a change of its attributes must not undo.
                progress.except(version, "its copy was deleted at the target");
                return;
            }
        }
        // An interrupted copy must not be taken for the complete one that the target has lost.
        if (isHeldBack || !state.target().isEmpty()) {
            progress.requeue(version);
        }
        if (!isHeldBack || isReplica) {
            send(progress.updated(version), rule);
        }
    }

    private void send(ListedVersion version, ReplicationRules.Rule rule) throws IOException {
        if (link.target().keepsIds()) {
            String id = version.name().text();
            writer.sendReplica(version, rule);
            progress.received(version, ReplicationStatus.COMPLETED, id);
            // It keeps its position, so it can arrive below a version that the target has.
            if (scope.includes(Scope.DELIVERED)
                    || stateOf(version).wasUndeleted()
                    || !isSettled(stateOf(progress.updated(version)))) {
                comparison.check(version, id, Set.of());
            }
            return;
        }
        ListedVersion newest = progress.delivered();
        boolean isLate = newest != null && newest.sequence() > version.sequence();
        Acl revoked = null;
        if (newest != null && isLate) {
            // Another store can only append, so the newest version must follow this one again.
            // No later revocation would reach its first copy.
            revoked = writer.revokeGrants(newest, stateOf(newest).remoteVersion());
            progress.requeue(newest);
        }
        String previousId =
                appendedId != null || newest == null ? appendedId : stateOf(newest).remoteVersion();
        try {
            writer.append(
                    version,
                    rule,
                    previousId,
                    id -> {
                        appendedId = id;
                        progress.received(version, ReplicationStatus.PENDING, id);
                    });
        } catch (IOException e) {
            if (newest != null && isLate && appendedId == null && Refusals.isPermanent(e)) {
                reinstate(newest, revoked);
            }
            throw e;
        }
        if (ReplicaWriter.UNVERSIONED.equals(appendedId)) {
            comparison.check(version, ReplicaWriter.UNVERSIONED, Set.of());
        } else {
            progress.conclude(version, ReplicationStatus.COMPLETED, "", CurrentAtTarget.ASSUMED);
        }
    }

    /**
     * Leaves the first copy of the newest version as it was, after nothing has followed it. Sending
     * its attributes again would undo what clients have changed there.
     */
    private void reinstate(ListedVersion newest, @Nullable Acl revoked) throws IOException {
        if (revoked != null) {
            progress.restore(newest, "its copy differs in the " + Attribute.GRANTS.label());
            writer.restoreGrants(newest, stateOf(newest).remoteVersion(), revoked);
        }
        progress.restore(newest, stateOf(newest).exception());
    }

    private static boolean isSettled(ReplicationState state) {
        return !state.isQueued() && state.difference().isEmpty();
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
            throw new UncopyableVersionException(
                    "an object with a customer key (SSE-C) cannot be read");
        }
        return rule;
    }
}
