package io.cyxcloud.placement.streams;

import io.cyxcloud.events.query.AppliedPosition;
import io.cyxcloud.events.query.MetadataTable;
import io.cyxcloud.events.query.PartitionDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Computes digests of an open partition's rows while the fold continues. The fold is blocked for only one short step at a time. Thread-safe; digests are computed one at a time.
 */
public final class DigestTaker {
    /**
 * About one millisecond of work, which bounds the delay of a commit.
 */
    private static final int ROWS_PER_STEP = 500;

    private final MetadataTable table;
    private final OpenPartition<?> open;
    private final Rows rows;
    private final List<String> sources;
    private final DigestedRows digested;
    private final Semaphore one = new Semaphore(1);

    /**
 * Creates a digester.
 * @param sources the topics that the partition folds, in the order of their position indexes
 */
    DigestTaker(
            MetadataTable table,
            OpenPartition<?> open,
            Rows rows,
            List<String> sources,
            DigestedRows digested) {
        this.table = table;
        this.open = open;
        this.rows = rows;
        this.sources = sources;
        this.digested = digested;
    }

    /**
 * Returns the digest of the rows as of one instant during this call.
 * @param untilNs the deadline, as a {@link System#nanoTime} value
 * @throws NotServedException if the partition was closed
 */
    public PartitionDigest take(long untilNs) throws InterruptedException, TimeoutException {
        if (!one.tryAcquire(untilNs - System.nanoTime(), TimeUnit.NANOSECONDS)) {
            throw new TimeoutException("another digest is being computed");
        }
        try {
            DigestWalk walk = new DigestWalk(digested);
            PartitionDigest taken = null;
            rows.follow(walk); // Safe to register here, because the scan has not passed any key yet.
            while (taken == null) {
                if (System.nanoTime() - untilNs > 0) {
                    throw new TimeoutException("the digest was not computed in time");
                }
                taken = open.readBetween(() -> step(walk));
            }
            return taken;
        } finally {
            rows.follow(null);
            one.release();
        }
    }

    /**
 * Advances the scan. Returns the digest when the scan is complete, and null before that.
 */
    private @Nullable PartitionDigest step(DigestWalk walk) {
        if (!walk.step(rows, ROWS_PER_STEP)) {
            return null;
        }
        List<AppliedPosition> positions = new ArrayList<>();
        for (int source = 0; source < sources.size(); source++) {
            positions.add(
                    new AppliedPosition(
                            sources.get(source), open.partition(), rows.position(source)));
        }
        RowsDigest digest = walk.digest();
        return new PartitionDigest(
                table,
                open.partition(),
                positions,
                digest.rowCount(),
                digest.rowBytes(),
                digest.value());
    }
}
