package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.chunk.PackRelease;
import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.chunk.StreamEvent.HistoryTrimmed;
import io.cyxcloud.events.chunk.StreamEvent.PackReferenced;
import io.cyxcloud.events.chunk.StreamEvent.PackReleased;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.chunk.core.PackFold;
import io.cyxcloud.placement.chunk.core.StreamFold;
import io.cyxcloud.placement.row.PackMemberRow;
import io.cyxcloud.placement.row.PackRow;
import io.cyxcloud.placement.row.SourcePosition;
import io.cyxcloud.placement.row.StreamPhase;
import io.cyxcloud.placement.row.StreamRow;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@link PackFold} to the packs of one chunk partition. An event changes one member row and
 * the pack's totals, however many members there are. Confined to the task's thread.
 */
final class PackTables {
    static final AvroCodec<PackMemberRow> MEMBER = AvroCodec.strict(PackMemberRow.class);

    private final Rows rows;
    private final Supplier<GarbageLimits> limits;

    PackTables(Rows rows, Supplier<GarbageLimits> limits) {
        this.rows = rows;
        this.limits = limits;
    }

    /**
     * Writes the member's row and returns the stream's new row.
     *
     * @param trims the latest trim of each object partition, by partition
     */
    StreamRow apply(StreamRow row, StreamEvent.ForPack event, Map<Integer, HistoryTrimmed> trims) {
        if (StreamFold.isOutdated(row, event)) {
            return row;
        }
        boolean isKept = row.phase() == StreamPhase.KEPT;
        PackRow pack =
                switch (event) {
                    case PackReferenced referenced -> reference(row.pack(), referenced);
                    // A purge may name a pack that is already being deleted.
                    case PackReleased released ->
                            row.pack() == null || !(isKept || row.isOwned())
                                    ? null
                                    : release(row.pack(), released);
                };
        return pack == null
                ? row
                : settle(event.stream(), StreamFold.apply(row, event, limits.get()), pack, trims);
    }

    /** Returns the row of a pack with the trims applied. */
    StreamRow settle(
            StreamId stream, StreamRow row, PackRow pack, Map<Integer, HistoryTrimmed> trims) {
        long[] removedMs = {0};
        if (pack.ownerCount() == 0) {
            Bytes prefix = ChunkKeys.members(stream);
            rows.scanBackward(
                    prefix,
                    StoreKeys.after(prefix),
                    (key, member) -> {
                        long atMs = ChunkKeys.memberRemovedMs(key);
                        boolean isTrimmed = PackFold.isTrimmed(MEMBER.decode(member), atMs, trims);
                        removedMs[0] = isTrimmed ? 0 : atMs;
                        return isTrimmed;
                    });
        }
        return PackFold.settled(row, pack, removedMs[0], trims, limits.get());
    }

    private @Nullable PackRow reference(@Nullable PackRow pack, PackReferenced event) {
        Bytes key = ChunkKeys.member(event.stream(), event.removedMs(), event.version().id());
        if (pack != null && rows.findBytes(key) != null) {
            return null;
        }
        rows.put(
                MEMBER,
                key,
                new PackMemberRow(
                        event.bucket(),
                        event.key(),
                        event.version().sequence(),
                        event.lengthBytes(),
                        source(event)));
        return PackFold.referenced(pack, event);
    }

    private PackRow release(PackRow pack, PackReleased event) {
        Bytes key = ChunkKeys.member(event.stream(), event.removedMs(), event.version());
        PackMemberRow member = rows.find(MEMBER, key);
        if (member != null) {
            rows.drop(key);
            if (event.cause() == PackRelease.REMOVED) {
                rows.put(
                        MEMBER,
                        ChunkKeys.member(event.stream(), event.atMs(), event.version()),
                        new PackMemberRow(
                                member.bucket(),
                                member.key(),
                                member.sequence(),
                                member.lengthBytes(),
                                source(event)));
            }
        }
        return PackFold.released(pack, event, member);
    }

    private static SourcePosition source(StreamEvent.ForPack event) {
        return new SourcePosition(event.partition(), event.offset());
    }
}
