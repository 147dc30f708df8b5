package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.placement.api.query.CompactionReason;
import io.cyxcloud.placement.api.query.MetadataQuery.FindPackMembers;
import io.cyxcloud.placement.api.query.MetadataQuery.FindPacks;
import io.cyxcloud.placement.api.query.MetadataQuery.RelocationQuery;
import io.cyxcloud.placement.api.query.MetadataResponse.PackMembersResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.PacksResponse;
import io.cyxcloud.placement.api.query.PackCandidate;
import io.cyxcloud.placement.api.query.PackMember;
import io.cyxcloud.placement.chunk.core.ChunkHealthEvaluator;
import io.cyxcloud.placement.chunk.core.PackFold;
import io.cyxcloud.placement.chunk.core.UnavailableDisks;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.PackMemberRow;
import io.cyxcloud.placement.row.PackRow;
import io.cyxcloud.placement.row.StreamRow;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.utils.Bytes;

/**
 * Reads the packs of one chunk partition for the packer. Call it within a read of the partition.
 */
final class PackScan {
    private final Rows rows;

    PackScan(Rows rows) {
        this.rows = rows;
    }

    /**
     * Returns a page of the compaction index. A pack whose placement is not folded yet is skipped.
     *
     * @param historyWindowMs the history window, in which garbage cannot be freed
     * @param purgedMs a purge waits for the packs with a member that was removed before this time,
     *     Unix ms
     */
    PacksResponse packs(
            FindPacks find, long historyWindowMs, long purgedMs, UnavailableDisks unavailable) {
        long beforeMs = find.beforeMs();
        if (find.reason() == CompactionReason.GARBAGE) {
            beforeMs = Math.min(beforeMs, Math.max(beforeMs - historyWindowMs, trimmedMs() + 1));
        } else if (find.reason() == CompactionReason.EXPIRED) {
            beforeMs = Math.max(beforeMs - historyWindowMs, purgedMs);
        }
        List<Bytes> keys =
                rows.list(
                        StoreKeys.resume(
                                rows.head(ChunkKeys.compactions(find.reason()).key()),
                                find.after()),
                        ChunkKeys.compactionsBefore(find.reason(), beforeMs),
                        find.countMax(),
                        (key, _) -> key);
        List<PackCandidate> packs = new ArrayList<>();
        for (Bytes key : keys) {
            StreamId stream = ChunkKeys.indexedStream(key);
            StreamRow row = rows.find(ChunkTables.STREAM, ChunkKeys.stream(stream));
            PackRow pack = row == null ? null : row.pack();
            ChunkId id = ChunkId.of(stream, row == null ? 0 : row.generations().current(), 0);
            ChunkRow chunk = rows.find(ChunkView.CHUNK, ChunkKeys.chunk(stream, id.index()));
            if (row != null && pack != null && chunk != null && PackFold.hasMembers(row)) {
                ChunkHealthEvaluator.locate(id, chunk, unavailable)
                        .ifPresent(at ->
                                packs.add(
                                        new PackCandidate(
                                                at, pack.ownerCount(), pack.liveBytes())));
            }
        }
        return new PacksResponse(
                packs, StoreKeys.cursor(keys.size() < find.countMax() ? null : keys.getLast()));
    }

    /**
     * Returns a page of members. A member that is removed between two pages gets a higher key, so
     * it is not missed.
     */
    PackMembersResponse members(FindPackMembers find) {
        SortedMap<Bytes, StreamId> packs = new TreeMap<>();
        find.packs().forEach(pack -> packs.put(ChunkKeys.members(pack), pack));
        List<PackMember> members = new ArrayList<>();
        List<Bytes> keys = new ArrayList<>();
        for (Map.Entry<Bytes, StreamId> pack : packs.entrySet()) {
            rows.scan(
                    StoreKeys.resume(pack.getKey(), find.after()),
                    StoreKeys.after(pack.getKey()),
                    (key, value) -> {
                        PackMemberRow row = PackTables.MEMBER.decode(value);
                        members.add(
                                new PackMember(
                                        pack.getValue(),
                                        row.bucket(),
                                        row.key(),
                                        new ExactVersion(
                                                row.sequence(), ChunkKeys.memberVersion(key))));
                        return keys.add(key) && keys.size() < RelocationQuery.COUNT_MAX;
                    });
            if (keys.size() == RelocationQuery.COUNT_MAX) {
                return new PackMembersResponse(members, StoreKeys.cursor(keys.getLast()));
            }
        }
        return new PackMembersResponse(members, StoreKeys.cursor(null));
    }

    /** Returns the earliest cutoff among the partitions' latest trims, Unix ms; 0 without trims. */
    long trimmedMs() {
        List<Long> cutoffs = new ArrayList<>();
        Bytes table = StoreKeys.table('T');
        rows.scan(
                table,
                StoreKeys.after(table),
                (_, row) -> cutoffs.add(TrimScan.TRIM.decode(row).beforeMs()));
        return cutoffs.isEmpty() ? 0 : Collections.min(cutoffs);
    }
}
