package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.api.query.MetadataQuery.FindCodedStreams;
import io.cyxcloud.placement.api.query.MetadataQuery.FindPackMembers;
import io.cyxcloud.placement.api.query.MetadataQuery.FindPacks;
import io.cyxcloud.placement.api.query.MetadataQuery.FindRemnants;
import io.cyxcloud.placement.api.query.MetadataQuery.FindSharedPurges;
import io.cyxcloud.placement.api.query.MetadataResponse.ChunkCountsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.CodedStreamsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.GenerationsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.HeldShardsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.PackMembersResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.PacksResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.RemnantsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.SharedPurgesResponse;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.chunk.core.ChunkHealthEvaluator;
import io.cyxcloud.placement.chunk.core.RemnantRules;
import io.cyxcloud.placement.chunk.core.UnavailableDisks;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.StreamRow;
import io.cyxcloud.placement.runtime.OpenPartition;
import io.cyxcloud.placement.runtime.PartitionDigester;
import io.cyxcloud.placement.runtime.PartitionView;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Read access to a chunk partition. The applied offsets of placements and of shard events are
 * tracked separately. Thread-safe. Reads throw {@link
 * io.cyxcloud.placement.runtime.NotServedException} once the partition is closed.
 */
public final class ChunkView implements PartitionView {
    static final AvroCodec<ChunkRow> CHUNK = AvroCodec.strict(ChunkRow.class);

    private final OpenPartition<Void> open;
    private final OpenPartition<Void> shardEvents;
    private final Rows rows;
    private final ChunkStatus status;
    private final PartitionDigester digests;

    /**
     * A purge waits for the packs with a member that was removed before this time, Unix ms. It only
     * schedules the packer, and the purge repeats its query, so it need not be stored.
     */
    private volatile long purgedMs;

    /**
     * Creates a view.
     *
     * @param open tracks the applied offset of placements
     * @param shardEvents tracks the applied offset of shard events
     */
    public ChunkView(
            OpenPartition<Void> open,
            OpenPartition<Void> shardEvents,
            Rows rows,
            ChunkStatus status) {
        this.status = status;
        this.open = open;
        this.shardEvents = shardEvents;
        this.rows = rows;
        this.digests =
                new PartitionDigester(
                        MetadataTable.CHUNKS, open, rows, new ChunkDigestFilter(), status::isSwept);
    }

    @Override
    public OpenPartition<Void> open() {
        return open;
    }

    /**
     * Returns the tracker for the applied offset of shard events. Use it only for waiting, not for
     * reading.
     */
    public OpenPartition<Void> shardEvents() {
        return shardEvents;
    }

    @Override
    public PartitionDigester digests() {
        return digests;
    }

    /**
     * Returns the chunk counts at a Unix time, at a cost that does not depend on their number.
     *
     * @param located the disks with their locations; if empty, those that the partition knows
     */
    public ChunkCountsResponse counts(List<DiskInfo> located, long wallClockMs) {
        return open.readAtomically(() -> status.counts(located, wallClockMs));
    }

    /**
     * Returns the shards recorded for a disk, in the order of the disk's inventory.
     *
     * @param from the first chunk to examine, or null to start at the beginning
     * @param chunksMax the maximum number of chunks to examine
     */
    public HeldShardsResponse heldShards(DiskId disk, @Nullable ChunkId from, int chunksMax) {
        return open.read(() -> new DiskShardScan(rows, disk, chunksMax).from(from));
    }

    /** Returns the number of streams that garbage collection is behind. */
    public long dueCount() {
        return open.read(status::dueCount);
    }

    /** Returns a page of the packs to compact. */
    public PacksResponse packs(FindPacks find) {
        return open.read(() ->
                new PackScan(rows)
                        .packs(
                                find,
                                status.limits().historyWindowMs(),
                                purgedMs,
                                status.unavailable()));
    }

    /** Returns the streams that a purge must wait for. */
    public RemnantsResponse remnants(FindRemnants find) {
        return open.readAtomically(() -> {
            long trimmedMs = Math.min(new PackScan(rows).trimmedMs(), find.purgeMs());
            long expiredMs =
                    Math.max(find.purgeMs() - status.limits().historyWindowMs(), trimmedMs);
            purgedMs = expiredMs;
            return new RemnantScan(
                            rows, new RemnantRules(find.purgeMs(), expiredMs, find.leaseEndMs()))
                    .find(find);
        });
    }

    /** Returns a page of the purged objects whose bytes a copy keeps. */
    public SharedPurgesResponse sharedPurges(FindSharedPurges find) {
        return open.readAtomically(
                () -> new SharedPurgeScan(rows, status.limits().historyWindowMs()).find(find));
    }

    /** Returns a page of the members of some packs. */
    public PackMembersResponse members(FindPackMembers find) {
        return open.readAtomically(() -> new PackScan(rows).members(find));
    }

    /** Returns a page of the streams that have a chunk of some coding. */
    public CodedStreamsResponse codedStreams(FindCodedStreams find) {
        return open.read(() -> new GenerationScan(rows).streams(find));
    }

    /** Returns the state of a stream's re-encoding. */
    public GenerationsResponse generations(StreamId stream) {
        return open.readAtomically(() -> new GenerationScan(rows).generations(stream));
    }

    /**
     * Returns the placed and unreleased chunks of a stream, in index order. Indexes of generation 0
     * stand for the same positions in the current generation.
     */
    public List<ChunkLocation> chunks(StreamId stream, int first, int count) {
        return open.readAtomically(() -> {
            List<ChunkLocation> found = locate(stream, first, count);
            if (!found.isEmpty() || first >= ChunkId.POSITIONS_MAX) {
                return found; // Generation 0 is released when another becomes current.
            }
            StreamRow row = rows.find(ChunkTables.STREAM, ChunkKeys.stream(stream));
            int current = row == null ? 0 : row.generations().current();
            return current == 0
                    ? found
                    : locate(stream, ChunkId.of(stream, current, first).index(), count);
        });
    }

    private List<ChunkLocation> locate(StreamId stream, int first, int count) {
        UnavailableDisks unavailableNow = status.unavailable();
        int last = (int) Math.min(Integer.MAX_VALUE, (long) first + count - 1);
        List<ChunkLocation> found = new ArrayList<>();
        rows.scan(
                ChunkKeys.chunk(stream, first),
                StoreKeys.after(ChunkKeys.chunk(stream, last)),
                (key, row) -> {
                    ChunkId id = new ChunkId(stream, ChunkKeys.chunkIndex(key));
                    ChunkHealthEvaluator.locate(id, CHUNK.decode(row), unavailableNow)
                            .ifPresent(found::add);
                    return true;
                });
        return found;
    }
}
