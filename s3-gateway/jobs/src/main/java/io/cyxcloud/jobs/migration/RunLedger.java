package io.cyxcloud.jobs.migration;

import io.cyxcloud.jobs.copy.CopyContext;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.engine.RateLimit;
import io.cyxcloud.jobs.migration.core.MigrationFinding;
import io.cyxcloud.jobs.migration.core.MigrationProgress;
import io.cyxcloud.jobs.migration.core.MigrationTotals;
import java.io.InterruptedIOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Counts the work of one run, collects its findings, and limits its rate. Thread-safe. */
public final class RunLedger {
    /** These are part of every update of a migration's state. A verification reports all. */
    private static final int FINDINGS_MAX = 20;

    private static final int TEXT_CHARS_MAX = 500;

    private final String bucket;
    private final Consumer<MigrationFinding> onFinding;
    private final LongConsumer onKeys;
    private final Set<String> notes = ConcurrentHashMap.newKeySet();
    private final Set<MigrationFinding> findings;
    private final Map<String, String> uploads;
    private Map<String, String> page;
    private String finishedKey;
    private MigrationTotals totals;
    private volatile Predicate<String> isClaimed = _ -> false;
    private volatile boolean readsThrough;
    private volatile @Nullable LocalBucket local;

    /** A resumed run finds these again, so they count only when their page is finished. */
    private long pendingProblems;

    private volatile RateLimit limit = RateLimit.of(0);

    /** Creates a ledger. The listeners receive every finding, and the key count after each page. */
    public RunLedger(
            String bucket,
            MigrationProgress start,
            Consumer<MigrationFinding> onFinding,
            LongConsumer onKeys) {
        this.bucket = bucket;
        this.onFinding = onFinding;
        this.onKeys = onKeys;
        this.page = start.page();
        this.finishedKey = start.finishedKey();
        this.totals = start.totals();
        this.findings = new LinkedHashSet<>(start.findings());
        this.uploads = new ConcurrentHashMap<>(start.uploads());
    }

    public synchronized MigrationProgress progress() {
        return new MigrationProgress(
                page, finishedKey, totals, List.copyOf(findings), Map.copyOf(uploads));
    }

    /** Returns the keys of the open uploads by upload id, for the run to change. */
    public Map<String, String> uploads() {
        return uploads;
    }

    synchronized void finishPage(int keyCount, Map<String, String> next, String splitKey) {
        page = next;
        finishedKey = splitKey;
        totals = totals.plus(new MigrationTotals(keyCount, 0, 0, pendingProblems));
        pendingProblems = 0;
        onKeys.accept(totals.keys());
    }

    synchronized void count(ListedKeyVersion version) {
        totals = totals.plus(new MigrationTotals(0, 1, version.sizeBytes(), 0));
    }

    void planned(String key, String text) {
        onFinding.accept(new MigrationFinding(MigrationFinding.Level.PLANNED, bucket, key, text));
    }

    /** Reports a fixed text once, with the first key that it applies to. */
    void note(String key, String text) {
        if (notes.add(text)) {
            report(MigrationFinding.Level.NOTE, key, text);
        }
    }

    void problem(String key, String text) {
        if (key.isEmpty() || !skips(key)) {
            report(MigrationFinding.Level.PROBLEM, key, text);
        }
    }

    /** Reports a problem with a claimed key. */
    void conflict(String key, String text) {
        report(MigrationFinding.Level.PROBLEM, key, text);
    }

    /**
     * Makes the run aware of its target's metadata. It then leaves alone the keys that clients
     * change during a read-through, and the settings of a bucket that reads through.
     */
    public void target(LocalBucket known) {
        local = known;
        isClaimed = known.claimed();
        readsThrough = known.readsThrough();
    }

    /** Does the same for the copy of one key of a bucket that reads through. */
    void targetOfPull(LocalBucket known) {
        local = known;
        isClaimed = known::isClaimed;
    }

    /** Returns the target's metadata, unless the run has only the S3 API. */
    Optional<LocalBucket> local() {
        return Optional.ofNullable(local);
    }

    boolean readsThrough() {
        return readsThrough;
    }

    boolean skips(String key) {
        boolean skipped = isClaimed.test(key);
        if (skipped) {
            note(
                    key,
                    "keys that clients have changed here were copied before that, and are checked only for later changes at the source");
        }
        return skipped;
    }

    private void report(MigrationFinding.Level level, String key, String text) {
        // The text can quote the source's response.
        var finding =
                new MigrationFinding(
                        level, bucket, shortened(key, 1_024), shortened(text, TEXT_CHARS_MAX));
        synchronized (this) {
            pendingProblems += level == MigrationFinding.Level.PROBLEM ? 1 : 0;
            if (findings.size() < FINDINGS_MAX) {
                findings.add(finding);
            }
        }
        onFinding.accept(new MigrationFinding(level, bucket, key, text));
    }

    private static String shortened(String text, int charsMax) {
        return text.length() > charsMax ? text.substring(0, charsMax) + "..." : text;
    }

    /** Limits the bytes that are read from the source. */
    public void limitRate(RateLimit bytes) {
        limit = bytes;
    }

    /** Blocks until the rate limit allows this many more bytes. */
    void transfer(int sizeBytes) throws InterruptedIOException {
        limit.acquire(sizeBytes);
    }

    /** Returns the context of this run's copies. Keys are copied in parallel, so parts are not. */
    public CopyContext copyContext() {
        return new CopyContext(this::transfer, this::note, uploads(), 1);
    }
}
