package io.cyxcloud.events.chunk;

import io.cyxcloud.events.object.PackShape;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.FoldSettings;
import io.cyxcloud.events.value.ObjectName;
import io.cyxcloud.events.value.OwnerId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamSlice;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Events of {@code cyx.stream-events}, which object partitions and membership send to chunk
 * partitions. Times are Unix ms. Those from an object partition are its log time and never
 * decrease.
 */
public sealed interface StreamEvent {
    /** An event about a single stream. */
    sealed interface ForStream extends StreamEvent {
        StreamId stream();

        /** Returns the object partition that emitted the event. */
        int partition();

        /** Returns the offset of the object command that caused the event. */
        long offset();

        /** Returns the log time of that command, Unix ms. */
        long atMs();
    }

    /**
     * A committed object or part references the stream.
     *
     * @param chunkCount number of chunks in the stream
     * @param object the owner's key
     * @param slice the first slice of the stream in a copy; null if the stream was written for the
     *     owner's key
     */
    record StreamReferenced(
            StreamId stream,
            OwnerId owner,
            int chunkCount,
            int partition,
            long offset,
            long atMs,
            @Nullable ObjectName object,
            @Nullable StreamSlice slice)
            implements ForStream {
        /** Returns {@link StreamSlice#copyId}, or 0 if the owner is no copy. */
        public long copyId() {
            return slice == null ? 0 : slice.copyId();
        }
    }

    /**
     * An owner released its reference to the stream, after an overwrite, a delete, an abort or a
     * part replacement.
     *
     * @param purged whether the data was purged, so that the owner's history does not keep the
     *     shards
     * @param copyId id of the copy request that made the reference; 0 if the stream was written for
     *     the owner's key
     * @param object the owner's key if the data was purged; otherwise null
     */
    record StreamReleased(
            StreamId stream,
            OwnerId owner,
            int partition,
            long offset,
            long atMs,
            boolean purged,
            long copyId,
            @Nullable ObjectName object)
            implements ForStream {
        public StreamReleased withObject(ObjectName value) {
            return new StreamReleased(
                    stream, owner, partition, offset, atMs, purged, copyId, value);
        }
    }

    /** An event about one member of a pack. */
    sealed interface ForPack extends ForStream {}

    /**
     * A version's bytes are an entry of the pack.
     *
     * @param removedMs log time at which the version was deleted or overwritten; 0 if it exists
     * @param index zero-based number of the entry
     * @param lengthBytes plaintext length of the entry
     * @param small whether the pack is worth merging with others
     */
    record PackReferenced(
            StreamId stream,
            BucketId bucket,
            String key,
            ExactVersion version,
            long removedMs,
            int index,
            long lengthBytes,
            int entryCount,
            boolean small,
            int partition,
            long offset,
            long atMs)
            implements ForPack {
        public PackReferenced {
            if (index < 0 || index >= entryCount || entryCount > PackShape.ENTRIES_MAX) {
                throw new IllegalArgumentException(
                        "a pack cannot have entry " + index + " of " + entryCount);
            }
        }
    }

    /**
     * A version released its entry of the pack.
     *
     * @param removedMs log time at which the version was deleted or overwritten; 0 if it existed
     *     before this event
     */
    record PackReleased(
            StreamId stream,
            VersionId version,
            long removedMs,
            PackRelease cause,
            int partition,
            long offset,
            long atMs)
            implements ForPack {}

    /**
     * The watermark of an object partition, broadcast to every chunk partition. All commands with a
     * log time before the watermark are folded, and their references precede this record.
     *
     * @param partition the object partition that emitted the watermark
     * @param partitionCount number of object partitions
     * @param watermarkMs the watermark, Unix ms; commands folded later have this time or a later
     *     one
     * @param offset offset of the last command that the checksum covers; -1 if there is no checksum
     * @param checksum sum of the hashes of all references and releases that the commands up to
     *     {@code offset} imply for the receiving chunk partition
     * @param settings the partition's settings at the watermark; null before the first proposal
     */
    record ObjectWatermark(
            int partition,
            int partitionCount,
            long watermarkMs,
            long offset,
            long checksum,
            @Nullable FoldSettings settings)
            implements StreamEvent {
        public static final long NO_CHECKSUM = -1;

        /** Creates a watermark without a checksum or settings. */
        public ObjectWatermark(int partition, int partitionCount, long watermarkMs) {
            this(partition, partitionCount, watermarkMs, NO_CHECKSUM, 0, null);
        }

        public ObjectWatermark {
            if (partition < 0 || partition >= partitionCount) {
                throw new IllegalArgumentException(
                        "partition "
                                + partition
                                + " is out of range for "
                                + partitionCount
                                + " partitions");
            }
        }
    }

    /**
     * An object partition discarded history. Streams that it released before the command at {@code
     * offset}, and no later than {@code beforeMs}, can no longer be read or restored. Broadcast to
     * every chunk partition.
     *
     * @param backedUpMs log time up to which the backup has all relocations, so that their old
     *     packs need no grace period; 0 if unknown
     * @param partitionCount number of object partitions
     * @param atMs log time of the command. From then on, the partition rejects copies whose source
     *     was looked up at or before it
     */
    record HistoryTrimmed(
            int partition,
            long offset,
            long beforeMs,
            long backedUpMs,
            int partitionCount,
            long atMs)
            implements StreamEvent {}

    /**
     * The complete set of disks whose shards are currently unavailable or draining. Each record
     * replaces the previous one. Broadcast to every chunk partition on each change, and
     * periodically.
     *
     * @param epoch cluster map epoch of this snapshot; the record is ignored unless the epoch is
     *     newer
     * @param disks failed and offline disks, sorted
     * @param draining draining disks, sorted; a failed draining disk is in both lists
     * @param members all disks of the cluster map, for their locations
     */
    record DisksDown(
            long epoch,
            List<DiskId> disks,
            long atMs,
            List<DiskId> draining,
            List<DiskInfo> members)
            implements StreamEvent {
        public DisksDown {
            disks = List.copyOf(disks);
            draining = List.copyOf(draining);
            members = List.copyOf(members);
        }
    }
}
