package io.cyxcloud.placement.restore;

import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.RestoreFromSnapshot;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.object.WriteCondition.IfAbsent;
import io.cyxcloud.events.object.WriteCondition.IfEtag;
import io.cyxcloud.events.object.WriteMethod;
import io.cyxcloud.events.query.ListQuery;
import io.cyxcloud.events.query.ListedObject;
import io.cyxcloud.events.query.ObjectPage;
import io.cyxcloud.events.query.ObjectReply;
import io.cyxcloud.events.query.ObjectReply.ObjectRejected;
import io.cyxcloud.events.query.Rejection;
import io.cyxcloud.events.state.BucketRow;
import io.cyxcloud.events.state.ObjectRow;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.placement.api.FoundVersion;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.NoSuchBucketException;
import io.cyxcloud.placement.api.OutOfHistoryException;
import io.cyxcloud.placement.api.RetainedHistory;
import io.cyxcloud.placement.restore.core.KeyChange;
import io.cyxcloud.placement.restore.core.ListingDiff;
import io.cyxcloud.placement.restore.core.PagePair;
import io.cyxcloud.placement.restore.core.RestoredVersions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Restores a bucket to its state at a given log time or in a snapshot, using ordinary commands.
 * Deleted and overwritten objects are committed again as new versions that reference the old data.
 * Objects added since then are deleted.
 *
 * <p>Each command is conditional on the key being unchanged since it was listed, so concurrent
 * writers win. The restore is idempotent: another run continues an interrupted one and finds
 * nothing to do after a complete one. Calls block. Not thread-safe.
 */
public final class PointInTimeRestore {
    /**
     * The maximum number of commands in flight, which is also the number of changes listed per
     * batch.
     */
    private static final int COMMANDS_IN_FLIGHT_MAX = 64;

    /** The result of undoing a change. */
    public enum Outcome {
        /** The change would be undone, but this is a dry run. */
        PLANNED,
        MADE,
        /** The key was modified concurrently and is left unchanged. */
        OVERTAKEN,
        /** The change cannot be undone. */
        IMPOSSIBLE
    }

    /**
     * A change and the result of undoing it.
     *
     * @param detail the reason if it could not be undone; otherwise empty
     */
    public record Step(KeyChange change, Outcome outcome, String detail) {}

    /** Limits a restore to some of the changes. Called concurrently. */
    public interface Guard {
        /** Returns whether a key is restored at all. */
        boolean includes(String key);

        /** Returns whether a key may be set to a past state, or deleted if that has no row. */
        boolean allows(String key, FoundVersion past);
    }

    /** Receives the results in key order. */
    public interface Progress {
        void step(Step step);

        /** Called periodically with the number of keys scanned so far. */
        void keysScanned(long keyCount);
    }

    private final Metadata metadata;
    private final BucketId bucket;
    private final String prefix;
    private final long timeMs;
    private final long untilMs;
    private final @Nullable BucketId snapshot;
    private final Supplier<UUID> ids;
    private @Nullable Guard guard;
    private RequestOrigin origin;
    private long keptAfterMs = Long.MAX_VALUE;

    /**
     * Prepares a restore.
     *
     * @param bucket the current bucket row
     * @param prefix restricts the restore to keys with this prefix; empty for all keys
     * @param timeMs the log time to restore to, in Unix ms
     * @param ids supplies new random ids
     * @throws OutOfHistoryException if the time is before the history window
     * @throws IllegalArgumentException if the bucket did not exist at that time
     */
    public PointInTimeRestore(
            Metadata metadata, BucketRow bucket, String prefix, long timeMs, Supplier<UUID> ids) {
        if (timeMs < bucket.createdMs()) {
            throw new IllegalArgumentException(
                    "the bucket " + bucket.name() + " was created after the requested time");
        }
        RetainedHistory retained = metadata.history();
        if (timeMs < retained.fromMs()) {
            throw new OutOfHistoryException(retained.fromMs());
        }
        this.metadata = metadata.pinnedTo(bucket);
        this.bucket = bucket.bucket();
        this.prefix = prefix;
        this.timeMs = timeMs;
        this.snapshot = null;
        // A version that was current at timeMs cannot have been released before timeMs.
        this.untilMs = timeMs + retained.horizonMs();
        this.ids = ids;
        this.origin = RequestOrigin.system("restore", bucket.name());
    }

    /** Prepares a restore of one of the bucket's snapshots. */
    public PointInTimeRestore(
            Metadata metadata,
            BucketRow bucket,
            String prefix,
            BucketId snapshot,
            Supplier<UUID> ids) {
        this.metadata = metadata.pinnedTo(bucket);
        this.bucket = bucket.bucket();
        this.prefix = prefix;
        this.snapshot = snapshot;
        this.timeMs = 0;
        this.untilMs = 0;
        this.ids = ids;
        this.origin = RequestOrigin.system("restore", bucket.name());
    }

    /** Attributes the changes to a request. Call it before {@link #run}. */
    public PointInTimeRestore requestedBy(RequestOrigin request) {
        origin = request;
        return this;
    }

    /** Reports the changes that a guard does not allow as impossible, and returns this. */
    public PointInTimeRestore guardedBy(Guard limits) {
        guard = limits;
        return this;
    }

    /**
     * Finds the changes since the restore time and undoes them.
     *
     * @param dryRun whether to only report the changes
     * @throws OutOfHistoryException if the time leaves the history window during the run
     * @throws MetadataUnavailableException if metadata does not respond
     * @throws NoSuchBucketException if the bucket is deleted during the run, even if its name is
     *     reused
     */
    public void run(boolean dryRun, Progress progress) {
        Iterator<ListedObject> present = listAll(bucket, metadata::list);
        ListingDiff changes =
                snapshot != null
                        ? new ListingDiff(listAll(snapshot, metadata::list), present)
                        : new ListingDiff(
                                listAll(bucket, query -> metadata.listAsOf(query, timeMs)),
                                present,
                                timeMs);
        undoAll(changes, changes::scannedCount, dryRun, progress);
    }

    /**
     * Restores the next keys of a snapshot, and returns the last of them; null at the end.
     *
     * @param startedMs the log time after which writes are left alone, Unix ms
     */
    public @Nullable String runPage(
            String after, int changesMax, long startedMs, Progress progress) {
        keptAfterMs = startedMs;
        PagePair pages =
                new PagePair(
                        metadata.list(
                                new ListQuery(
                                        Objects.requireNonNull(snapshot),
                                        prefix,
                                        "",
                                        after,
                                        ListQuery.KEYS_MAX)),
                        metadata.list(
                                new ListQuery(bucket, prefix, "", after, ListQuery.KEYS_MAX)));
        ListingDiff diff = pages.diff(ListingDiff::new);
        List<KeyChange> changes = new ArrayList<>();
        while (changes.size() < changesMax && diff.hasNext()) {
            changes.add(diff.next());
        }
        undoAll(changes.iterator(), diff::scannedCount, false, progress);
        return changes.size() == changesMax ? changes.getLast().key() : pages.end();
    }

    private void undoAll(
            Iterator<KeyChange> changes,
            LongSupplier scannedCount,
            boolean dryRun,
            Progress progress) {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            while (changes.hasNext()) {
                List<Future<@Nullable Step>> steps = new ArrayList<>();
                while (steps.size() < COMMANDS_IN_FLIGHT_MAX && changes.hasNext()) {
                    KeyChange change = changes.next();
                    steps.add(threads.submit(() -> undo(change, dryRun)));
                }
                for (Future<@Nullable Step> step : steps) {
                    Step done = result(step);
                    if (done != null) {
                        progress.step(done);
                    }
                }
                progress.keysScanned(scannedCount.getAsLong());
            }
        }
        progress.keysScanned(scannedCount.getAsLong());
    }

    private static @Nullable Step result(Future<@Nullable Step> step) {
        try {
            return step.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MetadataUnavailableException("interrupted", e);
        }
    }

    /** Undoes one change. Returns null if the key turns out to be unchanged. */
    private @Nullable Step undo(KeyChange change, boolean dryRun) {
        if (guard != null && !guard.includes(change.key())) {
            return null;
        }
        return switch (change) {
            case KeyChange.Deleted(ListedObject then) ->
                    restore(change, findPast(then.key()), new IfAbsent(), dryRun);
            case KeyChange.Overwritten(ListedObject then, ListedObject now) -> {
                FoundVersion past = findPast(then.key());
                ObjectRow pastRow = past.row();
                ObjectRow currentRow = metadata.find(bucket, now.key(), null).row();
                if (pastRow != null
                        && currentRow != null
                        && RestoredVersions.isEquivalent(pastRow.version(), currentRow.version())
                        && (snapshot == null
                                || annotations(snapshot, now.key(), pastRow)
                                        .equals(annotations(bucket, now.key(), currentRow)))) {
                    yield null;
                }
                yield isAsListed(currentRow, now)
                        ? restore(change, past, new IfEtag(now.etag()), dryRun)
                        : concurrentlyModified(change);
            }
            case KeyChange.Added(ListedObject now) -> delete(change, now, dryRun);
        };
    }

    /**
     * Deletes a key only if a direct history lookup confirms that it did not exist at the restore
     * time.
     */
    private Step delete(KeyChange change, ListedObject now, boolean dryRun) {
        FoundVersion then = findPast(now.key());
        if (then.row() != null) {
            return new Step(
                    change, Outcome.IMPOSSIBLE, "it existed at that time but was not listed");
        }
        if (guard != null && !guard.allows(now.key(), then)) {
            return denied(change);
        }
        if (then.erasedMs() > 0) {
            return new Step(
                    change, Outcome.IMPOSSIBLE, "its earlier versions may have been erased");
        }
        if (!isAsListed(metadata.find(bucket, now.key(), null).row(), now)) {
            return concurrentlyModified(change);
        }
        return dryRun
                ? new Step(change, Outcome.PLANNED, "")
                : apply(
                        change,
                        new DeleteObject(
                                new CommandId(ids.get()),
                                bucket,
                                now.key(),
                                new IfEtag(now.etag()),
                                metadata.logMs()));
    }

    /**
     * Compares the timestamp as well as the ETag, because identical bytes may have been rewritten
     * or the tags changed.
     */
    private boolean isAsListed(@Nullable ObjectRow currentRow, ListedObject listed) {
        return currentRow != null
                && currentRow.sinceMs() == listed.sinceMs()
                && listed.sinceMs() <= keptAfterMs
                && currentRow.version().etag().equals(listed.etag());
    }

    private static Step concurrentlyModified(KeyChange change) {
        return new Step(change, Outcome.OVERTAKEN, "it was modified concurrently");
    }

    private static Step denied(KeyChange change) {
        return new Step(change, Outcome.IMPOSSIBLE, "your policies do not allow it");
    }

    private Map<String, String> annotations(BucketId id, String key, ObjectRow row) {
        return metadata.annotations(id, key, row, null).orElse(List.of()).stream()
                .collect(
                        Collectors.toMap(
                                one -> one.annotation().name(), one -> one.annotation().etag()));
    }

    private FoundVersion findPast(String key) {
        return snapshot == null
                ? metadata.findAsOf(bucket, key, timeMs)
                : metadata.find(snapshot, key, null);
    }

    private Step restore(
            KeyChange change, FoundVersion past, WriteCondition condition, boolean dryRun) {
        ObjectRow pastRow = past.row();
        if (pastRow == null) {
            return new Step(
                    change, Outcome.IMPOSSIBLE, "its earlier version is not in the history");
        }
        if (guard != null && !guard.allows(change.key(), past)) {
            return denied(change);
        }
        if (dryRun) {
            return new Step(change, Outcome.PLANNED, "");
        }
        if (snapshot != null) {
            return apply(
                    change,
                    new RestoreFromSnapshot(
                            new CommandId(ids.get()),
                            bucket,
                            change.key(),
                            snapshot,
                            condition instanceof IfEtag(String etag) ? etag : null,
                            origin));
        }
        return apply(
                change,
                new CommitObject(
                        new CommandId(ids.get()),
                        bucket,
                        change.key(),
                        RestoredVersions.of(
                                pastRow.version(),
                                new VersionId(ids.get()),
                                metadata.logMs(),
                                untilMs),
                        condition,
                        WriteMethod.PUT,
                        timeMs));
    }

    private Step apply(KeyChange change, ObjectCommand.ForKey command) {
        ObjectReply reply = metadata.execute(command.withOrigin(origin));
        if (!(reply instanceof ObjectRejected rejected)) {
            return new Step(change, Outcome.MADE, "");
        }
        if (rejected.reason() == Rejection.NO_SUCH_BUCKET) {
            throw new NoSuchBucketException(rejected.detail());
        }
        boolean modified =
                rejected.reason() == Rejection.PRECONDITION_FAILED
                        || rejected.reason() == Rejection.NO_SUCH_KEY;
        return modified
                ? concurrentlyModified(change)
                : new Step(change, Outcome.IMPOSSIBLE, describeRejection(rejected));
    }

    private static String describeRejection(ObjectRejected rejected) {
        return rejected.reason() == Rejection.LEASE_EXPIRED
                ? "its data has left the history window"
                : rejected.reason() + ": " + rejected.detail();
    }

    /** Iterates over all pages of a listing. */
    private Iterator<ListedObject> listAll(BucketId id, Function<ListQuery, ObjectPage> list) {
        return new Iterator<>() {
            private Iterator<ListedObject> page = Collections.emptyIterator();
            private @Nullable String startAfter = "";

            @Override
            public boolean hasNext() {
                while (!page.hasNext() && startAfter != null) {
                    ObjectPage next =
                            list.apply(
                                    new ListQuery(id, prefix, "", startAfter, ListQuery.KEYS_MAX));
                    page = next.entries().iterator();
                    startAfter = next.truncated() ? next.nextStartAfter() : null;
                }
                return page.hasNext();
            }

            @Override
            public ListedObject next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return page.next();
            }
        };
    }
}
