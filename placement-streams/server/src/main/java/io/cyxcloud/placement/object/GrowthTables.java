package io.cyxcloud.placement.object;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.object.GrowthStep;
import io.cyxcloud.events.object.MovedRow;
import io.cyxcloud.events.object.ObjectCommand.AdoptRows;
import io.cyxcloud.events.object.ObjectCommand.AdvanceGrowth;
import io.cyxcloud.events.object.ObjectCommand.ProposeSettings;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.FoldSettings;
import io.cyxcloud.events.value.ObjectName;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.placement.api.row.GrowthPhase;
import io.cyxcloud.placement.api.row.LayoutRow;
import io.cyxcloud.placement.client.routing.Partitions;
import io.cyxcloud.placement.object.core.JournalLease;
import io.cyxcloud.placement.object.core.LayoutDecider;
import io.cyxcloud.placement.row.ProposalsRow;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Stores an object partition's layout, and journals, adopts, hides and prunes rows as the layout
 * requires. Only the task's thread writes. Any thread may read the layout.
 */
public final class GrowthTables {
    static final AvroCodec<LayoutRow> LAYOUT = AvroCodec.strict(LayoutRow.class);

    private final Rows rows;
    private final int partition;
    private volatile LayoutRow layout;

    /** Loads the layout. From now on, scans of the rows skip those that a child owns. */
    public GrowthTables(Rows rows, int partition, int initialCount) {
        this.rows = rows;
        this.partition = partition;
        this.layout =
                Objects.requireNonNullElse(
                        rows.find(LAYOUT, ObjectKeys.layout()),
                        LayoutRow.initial(partition, initialCount));
        hideForeignRows(layout);
    }

    public LayoutRow layout() {
        return layout;
    }

    boolean owns(BucketId bucket, String key) {
        int count = layout.count();
        return count == 1 || (count > 0 && Partitions.of(bucket, key, count) == partition);
    }

    /** Journals the writes of the command at an offset that children need. Call it before them. */
    void beginCommand(long offset) {
        rows.setWriteListener(
                layout.phase() == GrowthPhase.COPYING && !lease().hasEnded(offset)
                        ? (key, valueBytes) -> journal(key, valueBytes, offset)
                        : null);
    }

    /** Returns whether a write with this timestamp must wait for the copy. */
    boolean delaysWrites(long timestampMs) {
        return layout.phase() == GrowthPhase.COPYING && lease().delaysWrites(timestampMs);
    }

    private JournalLease lease() {
        return JournalLease.fromRow(
                Objects.requireNonNull(rows.findBytes(ObjectKeys.journalLease())));
    }

    private void putLease(JournalLease lease) {
        rows.putBytes(ObjectKeys.journalLease(), lease.toRow());
    }

    private void journal(Bytes key, int valueBytes, long offset) {
        int owner = RowOwners.of(key, layout.targetCount());
        // A recovery fences the children itself, and its fence is not a command.
        if (owner != RowOwners.LOCAL
                && owner != partition
                && !key.equals(StoreKeys.recoveryFence())) {
            rows.mark(ObjectKeys.journalEntry(offset, key));
            putLease(lease().plus(key.get().length + valueBytes));
        }
    }

    /** Takes a step, unless it is out of turn. */
    void advance(AdvanceGrowth command, long offset, long timestampMs) {
        LayoutRow next = LayoutDecider.advance(layout, command, offset);
        if (next == null) {
            return;
        }
        if (layout.phase() == GrowthPhase.COPYING && lease().hasEnded(offset)) {
            next =
                    LayoutDecider.abandon(
                            layout, Math.max(next.generation(), layout.generation() + 1));
        } else if (next.phase() == GrowthPhase.COPYING) {
            putLease(
                    new JournalLease(
                            offset, command.step() == GrowthStep.RENEW ? timestampMs : 0, 0));
        } else if (command.step() == GrowthStep.SEAL) {
            // The last page then always advances the children's cursors.
            rows.mark(ObjectKeys.journalEntry(offset, ObjectKeys.layout()));
        }
        store(
                switch (command.step()) {
                    case CLEAR ->
                            dropBatch(
                                    next,
                                    at ->
                                            at.get()[0] != ObjectKeys.LAYOUT
                                                    && !at.equals(StoreKeys.recoveryFence()),
                                    rows::drop);
                    case PRUNE ->
                            dropBatch(
                                    next,
                                    at ->
                                            at.get()[0] == ObjectKeys.JOURNAL
                                                    || isForeign(at, layout),
                                    at -> replace(at, null));
                    case BEGIN, RENEW, SEAL, SWITCH, OPEN, ABANDON -> next;
                });
    }

    /** Writes a page, unless it is out of turn. */
    void adopt(AdoptRows page) {
        LayoutRow next = LayoutDecider.adopt(layout, page);
        if (next != null) {
            for (MovedRow row : page.rows()) {
                replace(
                        Bytes.wrap(row.key().toArray()),
                        row.value() == null ? null : row.value().toArray());
            }
            store(next.withRowCount(layout.rowCount() + page.rows().size()));
        }
    }

    /** Returns a key of a late page that may have been purged since the page was read. */
    Optional<ObjectName> purgedIn(AdoptRows page, HistoryTables history) {
        return page.rows().stream()
                .flatMap(row ->
                        Stream.ofNullable(RowOwners.objectOf(Bytes.wrap(row.key().toArray()))))
                .filter(name -> !name.bucket().equals(SystemBucket.ID))
                .filter(name ->
                        !owns(name.bucket(), name.key())
                                || history.purgedMs(name.bucket(), name.key()) > 0)
                .findFirst();
    }

    /** Keeps a proposal until the partition opens, because its sender reads no reply. */
    void defer(ProposeSettings proposal) {
        rows.put(
                HistoryTables.PROPOSALS,
                ObjectKeys.deferredProposals(),
                takeDeferred(ProposalsRow.EMPTY).apply(proposal));
    }

    /** Removes the deferred proposals, and returns them together with some earlier ones. */
    ProposalsRow takeDeferred(ProposalsRow earlier) {
        ProposalsRow deferred = rows.find(HistoryTables.PROPOSALS, ObjectKeys.deferredProposals());
        rows.drop(ObjectKeys.deferredProposals());
        Map<String, FoldSettings> all = new HashMap<>(earlier.proposals());
        all.putAll(deferred == null ? Map.of() : deferred.proposals());
        return new ProposalsRow(all);
    }

    private LayoutRow dropBatch(LayoutRow from, Predicate<Bytes> isDropped, Consumer<Bytes> drop) {
        List<Bytes> keys = new ArrayList<>();
        RowBatch batch = RowBatch.visit(rows, from.cursor(), (at, _) -> keys.add(at));
        keys.removeIf(isDropped.negate());
        keys.forEach(drop);
        return LayoutDecider.afterBatch(
                        from, batch.isLast() ? StoreKeys.cursor(null) : batch.upTo())
                .withRowCount(
                        from.phase() == GrowthPhase.PRUNING ? from.rowCount() + keys.size() : 0);
    }

    /** Writes or drops a row, and adjusts the total that counts it. */
    private void replace(Bytes at, byte @Nullable [] row) {
        switch (at.get()[0]) {
            case 'C' -> rows.putBytes(at, row == null ? null : CloneTables.forChild(row));
            case 'i' -> BodyTables.writeInline(rows, at, row);
            case 'q', 'Z' -> new ReplicationQueue(rows).replace(at, row);
            default -> rows.putBytes(at, row);
        }
    }

    private void store(LayoutRow next) {
        rows.put(LAYOUT, ObjectKeys.layout(), next);
        hideForeignRows(next);
        layout = next;
    }

    private void hideForeignRows(LayoutRow under) {
        rows.setHidden(LayoutDecider.hidesRows(under) ? at -> isForeign(at, under) : null);
    }

    private boolean isForeign(Bytes row, LayoutRow under) {
        int owner = RowOwners.of(row, under.count());
        return owner >= 0 && owner != partition;
    }
}
