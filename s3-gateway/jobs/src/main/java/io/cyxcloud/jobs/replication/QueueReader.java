package io.cyxcloud.jobs.replication;

import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.MetadataQuery.FindUnreplicated;
import io.cyxcloud.placement.api.query.MetadataResponse.UnreplicatedResponse;
import io.cyxcloud.placement.api.query.Unreplicated;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Reads one partition's queue from start to end, again and again. Some passes include the failed
 * versions. Not thread-safe.
 */
final class QueueReader {
    private static final long PASS_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Failures are tried again after a second, and then less often. */
    private static final long RETRY_SECONDS_MAX = 300;

    private final Metadata metadata;
    private final BucketId bucket;
    private final int partition;
    private final int pageVersions;
    private Bytes cursor = Bytes.EMPTY;
    private boolean retries;
    private boolean hasFailures;
    private boolean isEmpty;
    private long exceptionCount;
    private long waitingCount;
    private long nextPassNs = System.nanoTime();
    private long retryNs = System.nanoTime();
    private long retrySeconds = 1;

    QueueReader(Metadata metadata, BucketId bucket, int partition, int pageVersions) {
        this.pageVersions = pageVersions;
        this.metadata = metadata;
        this.bucket = bucket;
        this.partition = partition;
    }

    /** Returns the versions of the next page that are due. */
    List<Unreplicated> next() {
        long nowNs = System.nanoTime();
        if (!isWithinPass()) {
            if (nowNs - nextPassNs < 0) {
                return List.of();
            }
            retries = nowNs - retryNs >= 0;
        }
        UnreplicatedResponse page =
                metadata.unreplicated(
                        new FindUnreplicated(partition, bucket, cursor, pageVersions));
        hasFailures = page.failedCount() > 0;
        exceptionCount = page.exceptionCount();
        isEmpty = page.total().objectCount() == 0;
        waitingCount = page.total().objectCount() - page.failedCount();
        cursor = retries || waitingCount > 0 ? page.next() : Bytes.EMPTY;
        nextPassNs = nowNs + PASS_PAUSE_NS;
        if (!hasFailures || (retries && !isWithinPass())) {
            retrySeconds = hasFailures ? Math.min(RETRY_SECONDS_MAX, 2 * retrySeconds) : 1;
            retryNs = nowNs + TimeUnit.SECONDS.toNanos(retrySeconds);
        }
        return page.versions().stream().filter(one -> retries || !one.failed()).toList();
    }

    boolean isWithinPass() {
        return cursor.size() > 0;
    }

    boolean hasFailures() {
        return hasFailures;
    }

    boolean isEmpty() {
        return isEmpty;
    }

    long exceptionCount() {
        return exceptionCount;
    }

    /** Returns the number of queued versions that have not failed. */
    long waitingCount() {
        return waitingCount;
    }
}
