package io.cyxcloud.placement.runtime;

import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.placement.api.query.AppliedPosition;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.api.query.PartitionDigest;
import io.cyxcloud.placement.store.DigestFilter;
import io.cyxcloud.placement.store.DigestScan;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.RowsDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Computes digests of an open partition's rows while the fold continues. The fold is blocked for
 * only one short step at a time. Thread-safe; digests are computed one at a time.
 */
public final class PartitionDigester {
    /** About one millisecond of work, which bounds the delay of a commit. */
    private static final int ROWS_PER_STEP = 500;

    private static final long SETTLE_POLL_MS = 20;

    private final MetadataTable table;
    private final OpenPartition<?> open;
    private final Rows rows;
    private final List<String> sources;
    private final DigestFilter filter;
    private final BooleanSupplier isSettled;
    private final Semaphore permit = new Semaphore(1);

    /** Creates the digester of a partition whose rows change only when it folds a record. */
    public PartitionDigester(MetadataTable table, OpenPartition<?> open, Rows rows) {
        this(table, open, rows, DigestFilter.ALL, () -> true);
    }

    /**
     * Creates the digester of a partition with background work.
     *
     * @param isSettled whether no background work is due; called between commands. A replay
     *     completes that work, so a digest from any other instant would differ from the replay's.
     */
    public PartitionDigester(
            MetadataTable table,
            OpenPartition<?> open,
            Rows rows,
            DigestFilter filter,
            BooleanSupplier isSettled) {
        this.isSettled = isSettled;
        this.table = table;
        this.open = open;
        this.rows = rows;
        this.sources = AggregateKind.of(table).inputs().stream().map(TopicPrefix::strip).toList();
        this.filter = filter;
    }

    /**
     * Returns the digest of the rows as of one instant during this call at which no background work
     * is due.
     *
     * @param deadlineNs the deadline, as a {@link System#nanoTime} value
     * @throws NotServedException if the partition was closed
     */
    public PartitionDigest take(long deadlineNs) throws InterruptedException, TimeoutException {
        if (!permit.tryAcquire(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS)) {
            throw new TimeoutException("another digest is being computed");
        }
        try {
            DigestScan scan = new DigestScan(filter);

            // Safe to register here, because the scan has not passed any key yet.
            rows.setDigestScan(scan);
            while (true) {
                if (System.nanoTime() - deadlineNs > 0) {
                    throw new TimeoutException("the digest was not computed in time");
                }
                if (open.readBetweenCommands(() -> scan.step(rows, ROWS_PER_STEP))) {
                    PartitionDigest result = open.readBetweenCommands(() -> finish(scan));
                    if (result != null) {
                        return result;
                    }
                    TimeUnit.MILLISECONDS.sleep(SETTLE_POLL_MS);
                }
            }
        } finally {
            rows.setDigestScan(null);
            permit.release();
        }
    }

    /** Returns the digest, or null if work is due or the scan has new rows to visit. */
    private @Nullable PartitionDigest finish(DigestScan scan) {
        if (!isSettled.getAsBoolean() || !scan.step(rows, ROWS_PER_STEP)) {
            return null;
        }
        List<AppliedPosition> positions = new ArrayList<>();
        for (int source = 0; source < sources.size(); source++) {
            positions.add(
                    new AppliedPosition(
                            sources.get(source), open.partition(), rows.position(source)));
        }
        RowsDigest digest = scan.digest();
        return new PartitionDigest(
                table,
                open.partition(),
                positions,
                digest.rowCount(),
                digest.rowBytes(),
                digest.value());
    }
}
