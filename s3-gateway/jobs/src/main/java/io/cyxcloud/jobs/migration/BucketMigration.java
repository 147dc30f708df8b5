package io.cyxcloud.jobs.migration;

import io.cyxcloud.events.thread.ParallelKeys;
import io.cyxcloud.jobs.copy.RemoteBucket;
import io.cyxcloud.jobs.copy.Retries;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.copy.core.ListingPage;
import io.cyxcloud.jobs.migration.core.MigrationProgress;
import io.cyxcloud.jobs.migration.core.RunMode;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import io.cyxcloud.placement.api.query.ListedObject;
import io.cyxcloud.placement.api.query.ObjectPage;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ProtocolException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One run over a bucket: a copy, a dry run or a verification. It follows the source's listing in
 * whatever order that has, and looks each page's keys up at the target. Blocking; an interrupt
 * stops it.
 */
public final class BucketMigration {

    private interface KeyStep {
        void run(String key, boolean isRetry) throws IOException;
    }

    private final RemoteBucket source;
    private final RemoteBucket target;
    private final boolean targetExists;
    private final RunMode mode;
    private final RunLedger ledger;
    private final KeyMigration keys;

    /** The number of the source's keys that are known to be at the target. */
    private final AtomicLong sharedCount = new AtomicLong();

    private @Nullable SettingsMigration settings;

    /**
     * Reads both buckets' settings.
     *
     * @param deletes whether versions that the source lacks are deleted
     */
    public BucketMigration(
            RawS3Client from,
            String fromBucket,
            RawS3Client to,
            String bucket,
            RunMode mode,
            boolean deletes,
            RunLedger ledger)
            throws IOException {

        RemoteBucket own = new RemoteBucket(to, bucket, true, false);
        this.source = RemoteBucket.inspect(from, fromBucket);
        this.targetExists = own.head("") != null;
        this.target =
                new RemoteBucket(
                        to,
                        bucket,
                        true,
                        (mode == RunMode.COPY && source.locked()) || own.hasObjectLock());
        this.mode = mode;
        this.ledger = ledger;
        this.keys = new KeyMigration(source, target, mode, deletes, ledger);
    }

    /** Copies the settings that clients need from their first request, and throws if it cannot. */
    public void prepareReadThrough() throws IOException {
        if (SourceKind.of(source) == SourceKind.SEAWEEDFS) {
            throw new ProtocolException(
                    "SeaweedFS lists keys out of order, so its listings cannot be merged");
        }
        new SettingsMigration(source, target, mode, ledger).prepareForClients();
    }

    /** Throws if a bucket cannot be listed. */
    public static void probe(RawS3Client client, String bucket) throws IOException {
        var _ = new RemoteBucket(client, bucket, false, false).page("", Map.of(), 1);
    }

    /** Does all remaining steps. */
    public void run() throws IOException {
        boolean hasMore = true;
        while (hasMore) {
            hasMore = step();
        }
    }

    /**
     * Does the page at the ledger's position, and returns whether more follow. A key that fails is
     * a finding.
     *
     * @throws IOException if a whole side fails
     */
    boolean step() throws IOException {
        if (settings == null) {
            noteLimits();
            settings = new SettingsMigration(source, target, mode, ledger);
            if (mode == RunMode.COPY) {
                settings.prepare();
            }
        }
        abortUploads(target.client(), target.name(), ledger);
        MigrationProgress at = ledger.progress();
        ListingPage page = Retries.of(_ -> source.page("", at.page(), RemoteBucket.PAGE_VERSIONS));
        int keyCount = migrate(page, at.finishedKey());
        if (page.next().isEmpty()) {
            findExtraKeys();
            findConflicts();
            settings.finish();
            ledger.finishPage(keyCount, at.page(), at.finishedKey());
            return false;
        }
        ledger.finishPage(
                keyCount,
                page.next(),
                page.versions().isEmpty() ? at.finishedKey() : page.splitKey());
        return true;
    }

    /** Aborts the uploads of failed and interrupted copies. No copy may be in flight. */
    public static void abortUploads(RawS3Client client, String bucket, RunLedger ledger)
            throws IOException {
        for (Map.Entry<String, String> upload : ledger.uploads().entrySet()) {
            RemoteBucket.current(client, bucket).abort(upload.getValue(), upload.getKey());
            ledger.uploads().remove(upload.getKey());
        }
    }

    private void noteLimits() throws IOException {
        probe(source.client(), source.name());
        ledger.note(
                "",
                "version ids, object ACLs, expired retention and incomplete uploads are not copied");
        if (SourceKind.of(source) != SourceKind.AMAZON) {
            ledger.note(
                    "",
                    "a store that keeps keys as directories, such as MinIO, does not list a/b if the key a exists. Such keys can be neither found nor verified: copy them by name");
        }
    }

    private int migrate(ListingPage page, String finishedKey) throws IOException {
        Map<String, List<ListedKeyVersion>> listed = byKey(page.versions(), finishedKey);
        Map<String, List<ListedKeyVersion>> prefetched =
                targetExists ? Retries.of(_ -> target.prefetch(listed.keySet())) : Map.of();
        String splitKey = page.splitKey();
        forEach(
                listed.keySet(),
                (key, isRetry) -> {
                    List<ListedKeyVersion> atSource =
                            key.equals(splitKey)
                                    ? source.versionsOf(key)
                                    : Objects.requireNonNull(listed.get(key));
                    if (atSource.isEmpty()) {
                        throw new ProtocolException("the source no longer lists it; migrate again");
                    }
                    if (key.endsWith("/") && atSource.getFirst().sizeBytes() > 0) {
                        ledger.note(
                                key,
                                "keys that end in a slash have content. SeaweedFS renames the object a to a/ once a/b exists, and may no longer serve it");
                    }
                    List<ListedKeyVersion> atTarget = isRetry ? null : prefetched.get(key);
                    if (atTarget == null) {
                        atTarget = targetExists ? target.versionsOf(key) : List.of();
                    }
                    keys.run(key, atSource, atTarget);
                    if (mode == RunMode.COPY || !atTarget.isEmpty()) {
                        sharedCount.incrementAndGet();
                    }
                });
        return listed.size();
    }

    /** Finds the keys that only the target has. If the counts agree, there are none. */
    private void findExtraKeys() throws IOException {
        if (!targetExists || scanTarget(false) == sharedCount.get()) {
            return;
        }
        var _ = scanTarget(true);
    }

    /** Finds the keys that have changed on both sides of a read-through. */
    private void findConflicts() throws IOException {
        LocalBucket local = ledger.local().orElse(null);
        String after = "";
        for (boolean hasMore = true; local != null && hasMore; ) {
            ObjectPage page = local.claims(after);
            Map<String, String> baselines =
                    page.entries().stream()
                            .collect(Collectors.toMap(ListedObject::key, ListedObject::etag));
            ParallelKeys.forEach(
                    baselines.keySet(),
                    key -> checkClaim(key, Objects.requireNonNull(baselines.get(key))));
            after = page.nextStartAfter();
            hasMore = page.truncated();
        }
    }

    private void checkClaim(String key, String baseline) throws IOException {
        ClaimCheck check = new ClaimCheck(source, target);
        try {
            Retries.of(_ -> check.conflict(key, baseline))
                    .ifPresent(text -> ledger.conflict(key, text));
        } catch (IOException e) {
            if (Retries.isTransient(e)) {
                throw e;
            }
            ledger.conflict(key, "it has changed here, and cannot be compared: " + e.getMessage());
        }
    }

    private long scanTarget(boolean compares) throws IOException {
        long keyCount = 0;
        ListingPage page = new ListingPage(List.of(), Map.of());
        do {
            ListingPage previous = page;
            page = Retries.of(_ -> target.page("", previous.next(), RemoteBucket.PAGE_VERSIONS));
            Set<String> found = byKey(page.versions(), previous.splitKey()).keySet();
            keyCount += found.size();
            if (compares) {
                forEach(
                        found,
                        (key, _) -> {
                            // A listing alone proves nothing, because some sources hide keys.
                            SourceKeys atSource = new SourceKeys(source);
                            if (atSource.head(key) == null && atSource.versionsOf(key).isEmpty()) {
                                keys.run(key, List.of(), target.versionsOf(key));
                            }
                        });
            }
        } while (!page.next().isEmpty());
        return keyCount;
    }

    private static Map<String, List<ListedKeyVersion>> byKey(
            List<ListedKeyVersion> versions, String skippedKey) {
        return versions.stream()
                .filter(version -> !version.key().equals(skippedKey))
                .collect(
                        Collectors.groupingBy(
                                ListedKeyVersion::key, LinkedHashMap::new, Collectors.toList()));
    }

    private void forEach(Set<String> names, KeyStep step) throws IOException {
        ParallelKeys.forEach(names, key -> attempt(key, step));
    }

    /** Reports a key that fails. Throws if the failure would repeat for every key. */
    private void attempt(String key, KeyStep step) throws IOException {
        try {
            var _ =
                    Retries.ofImport(isRetry -> {
                        if (!ledger.skips(key)) {
                            step.run(key, isRetry);
                        }
                        return true;
                    });
        } catch (IOException e) {
            int status = e instanceof RejectedRequestException rejected ? rejected.status() : 0;
            if (e instanceof InterruptedIOException
                    || status == 503
                    || status == 507
                    || status == 429) {
                throw e;
            }
            probe(source.client(), source.name());
            if (targetExists) {
                probe(target.client(), target.name());
            }
            ledger.problem(
                    key,
                    status == 412 || status == 404
                            ? "it changed during the run; migrate again"
                            : "failed: " + e.getMessage());
        }
    }
}
