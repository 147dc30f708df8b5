package io.cyxcloud.jobs.replication;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.object.Attribute;
import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.object.ObjectCommand.RecordReplication;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.CurrentAtTarget;
import io.cyxcloud.events.value.ReplicationState;
import io.cyxcloud.events.value.ReplicationStatus;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.jobs.copy.RemoteBucket;
import io.cyxcloud.jobs.copy.RemoteVersion;
import io.cyxcloud.jobs.copy.UncopyableVersionException;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.copy.core.ListingPage;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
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

    /** The reason is stored with the version, and the target chooses its text. */
    private static final int REASON_CHARS_MAX = 200;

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

    /** The key's versions in another store, oldest first, once they have been listed. */
    private @Nullable List<ListedKeyVersion> atTarget;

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
                                && (stateOf(version).isFailing()
                                        || (isHeldBack && receiptOf(version) == null));
                try {
                    if (!isWaiting && isCompared(link, scope, version)) {
                        replicate(version, isHeldBack);
                    }
                } catch (IOException e) {
                    if (fail(version, e)) {
                        problem = Optional.of(key + ": " + e.getMessage());
                    }
                }
                version = updated(version);
                isHeldBack |= stateOf(version).isFailing() && receiptOf(version) == null;
                recorded.remove(version.sequence());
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
        // A replica cannot be queued, so the comparison must not pass it.
        if (Thread.currentThread().isInterrupted()
                || (stateOf(version).status() == ReplicationStatus.REPLICA && !isPermanent)) {
            throw new IOException(key + ": " + cause.getMessage(), cause);
        }
        BucketMigration.probe(link.from().client(), link.from().name());
        BucketMigration.probe(link.to().client(), link.to().name());
        if (isPermanent) {
            except(version, String.valueOf(cause.getMessage()));
        } else {
            conclude(version, ReplicationStatus.FAILED, "", stateOf(updated(version)).current());
        }
        return !isPermanent;
    }

    private void except(ListedVersion version, String reason) {
        conclude(
                version,
                ReplicationStatus.FAILED,
                reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX)),
                CurrentAtTarget.ASSUMED);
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
            checkReplica(version);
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
                conclude(version, ReplicationStatus.EXCLUDED, "", CurrentAtTarget.ASSUMED);
            }
            return;
        }

        String known = knownCopy(version);
        if (known != null && isUndeleted(version)) {
            // The marker stays at the target, because nothing is ever removed there.
            writer.revokeGrants(version, known);
        } else if (known != null) {
            Optional<Set<Attribute>> changed =
                    isReplaced(version, known)
                            ? Optional.of(Set.of())
                            : writer.update(version, known);
            if (changed.isPresent()) {
                received(version, ReplicationStatus.COMPLETED, known);
                check(version, known, isReplica ? Set.of() : changed.get());
                return;
            }
            if (!scope.includes(Scope.DELIVERED)) {
                // It may have been purged there, which a change of its attributes must not undo.
                except(version, "its copy was deleted at the target");
                return;
            }
        }
        // An interrupted copy must not be taken for the complete one that the target has lost.
        if (isHeldBack || !state.target().isEmpty()) {
            requeue(version);
        }
        if (!isHeldBack || isReplica) {
            send(updated(version), rule);
        }
    }

    /** Returns the id that a version's copy has if it exists, or null if none has been written. */
    private @Nullable String knownCopy(ListedVersion version) throws IOException {
        String receipt = receiptOf(version);
        if (link.target().keepsIds()) {
            return receipt != null || scope.includes(Scope.DELIVERED)
                    ? version.name().text()
                    : null;
        }
        // An ordinary write is spared the listing.
        boolean mayBeImported =
                scope.includes(Scope.EXISTING) || version.modifiedMs() <= link.document().atMs();
        String twin = receipt == null && mayBeImported ? twinOf(version) : null;
        if (twin == null) {
            return receipt;
        }
        received(version, ReplicationStatus.PENDING, twin);
        return twin;
    }

    /**
     * Returns the id of the target's version that this one was migrated from, if there is one. It
     * has the same time and ETag, and follows the copy of the previous version.
     */
    private @Nullable String twinOf(ListedVersion version) throws IOException {
        ListedVersion previous = delivered;
        if (previous != null && previous.sequence() >= version.sequence()) {
            return null;
        }
        if (atTarget == null) {
            atTarget = ListingPage.oldestFirst(link.to().versionsOf(key));
        }
        Stream<ListedKeyVersion> later = atTarget.stream();
        if (previous != null) {
            String previousId = stateOf(previous).remoteVersion();
            later = later.dropWhile(one -> !previousId.equals(one.id())).skip(1);
        }
        return later.filter(ReplicaWriter.original(version)::isSameAs)
                .findFirst()
                .map(ListedKeyVersion::id)
                .orElse(null);
    }

    /** Returns whether another store still hides an object whose delete marker was removed here. */
    private boolean isUndeleted(ListedVersion version) throws IOException {
        return stateOf(version).current() == CurrentAtTarget.UNCHECKED
                && !link.target().keepsIds()
                && !version.deleteMarker()
                && writer.current(key) == null;
    }

    /** Returns whether a later version has taken the only place that the target has for the key. */
    private boolean isReplaced(ListedVersion version, String remoteId) {
        return remoteId.equals(ReplicaWriter.UNVERSIONED)
                && delivered != null
                && delivered.sequence() > version.sequence();
    }

    /** Records how a copy differs. Clients may have written at the target, so nothing is undone. */
    private void check(ListedVersion version, String remoteId, Set<Attribute> changed)
            throws IOException {
        String exception = "";
        if (!changed.isEmpty()) {
            exception = "its copy differs in the " + RemoteVersion.labels(changed);
        } else if (remoteId.equals(ReplicaWriter.UNVERSIONED) && version.sizeBytes() > 0) {
            exception = "the target keeps only the newest version of this key";
        }
        boolean isHidden = version.latest() && !writer.isCurrent(version, remoteId);
        conclude(
                version,
                ReplicationStatus.COMPLETED,
                exception,
                isHidden ? CurrentAtTarget.DIFFERENT : CurrentAtTarget.ASSUMED);
    }

    /** Checks whether a replica's original is current, if the target is where it came from. */
    private void checkReplica(ListedVersion version) throws IOException {
        String id = version.name().text();
        boolean isHidden =
                link.target().keepsIds()
                        && !writer.isCurrent(version, id)
                        && link.to().versionsOf(key).stream().anyMatch(one -> id.equals(one.id()));
        conclude(
                version,
                ReplicationStatus.REPLICA,
                "",
                isHidden ? CurrentAtTarget.DIFFERENT : CurrentAtTarget.ASSUMED);
    }

    private void send(ListedVersion version, ReplicationRules.Rule rule) throws IOException {
        if (link.target().keepsIds()) {
            String id = version.name().text();
            writer.sendReplica(version, rule);
            received(version, ReplicationStatus.COMPLETED, id);
            // It keeps its position, so it can arrive below a version that the target has.
            if (scope.includes(Scope.DELIVERED) || !isSettled(stateOf(updated(version)))) {
                check(version, id, Set.of());
            }
            return;
        }
        ListedVersion newest = delivered;
        boolean isLate = newest != null && newest.sequence() > version.sequence();
        if (newest != null && isLate) {
            // Another store can only append, so the newest version must follow this one again.
            // No later revocation would reach its first copy.
            writer.revokeGrants(newest, stateOf(newest).remoteVersion());
            requeue(newest);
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
                        received(version, ReplicationStatus.PENDING, id);
                    });
        } catch (IOException e) {
            if (newest != null && isLate && appendedId == null && Refusals.isPermanent(e)) {
                // Nothing was written, so the first copy stays the newest, and regains its grants.
                received(newest, ReplicationStatus.PENDING, stateOf(newest).remoteVersion());
            }
            throw e;
        }
        if (ReplicaWriter.UNVERSIONED.equals(appendedId)) {
            check(version, ReplicaWriter.UNVERSIONED, Set.of());
        } else {
            conclude(version, ReplicationStatus.COMPLETED, "", CurrentAtTarget.ASSUMED);
        }
    }

    private static boolean isSettled(ReplicationState state) {
        return !state.isQueued() && state.difference().isEmpty();
    }

    private void received(ListedVersion version, ReplicationStatus status, String id) {
        record(version, stateWith(version, status).withCopy(link.target().receipt(), id));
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
            throw new UncopyableVersionException(
                    "an object with a customer key (SSE-C) cannot be read");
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

    private ReplicationState stateWith(ListedVersion version, ReplicationStatus status) {
        return stateOf(updated(version)).with(status, stateOf(version).revision());
    }

    /** Records the outcome of an attempt. A replica keeps its status. */
    private void conclude(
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
