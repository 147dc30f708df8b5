package io.cyxcloud.placement.object;

import io.cyxcloud.events.checksum.ClaimBaseline;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.AnnounceWrite;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.object.ObjectCommand.ReleaseClaims;
import io.cyxcloud.events.object.ObjectEvent.KeyClaimed;
import io.cyxcloud.events.object.ObjectEvent.ObjectPurged;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.object.core.ClaimDecider;
import io.cyxcloud.placement.object.core.ClaimDecider.Writer;
import io.cyxcloud.placement.object.core.ReplicationDecider;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.utils.Bytes;

/**
 * Stores one partition's claims, and the announced writes that are not decided yet. See {@link
 * ClaimDecider}. Confined to the task's thread.
 */
record ClaimTables(Rows rows, HistoryTables history) {
    /** Bounds the work of one command. Its sender repeats it until no claim is left. */
    private static final int DROPPED_PER_COMMAND_MAX = 5_000;

    /**
     * An announcement whose write never arrives expires as history does, but this much later, so
     * that no trim removes it while its sender still retries.
     */
    private static final long ANNOUNCEMENT_MS_MIN = 3_600_000;

    /** The value of an announcement's row. */
    private record Announced(boolean claims, long epoch) {
        static Announced decode(byte[] row) {
            return new Announced(row[0] == 1, ByteBuffer.wrap(row).getLong(1));
        }

        byte[] encode() {
            return ByteBuffer.allocate(1 + Long.BYTES)
                    .put((byte) (claims ? 1 : 0))
                    .putLong(epoch)
                    .array();
        }
    }

    Writer writerOf(ObjectCommand command) {
        if (!(command instanceof ForKey write)) {
            return Writer.OTHER;
        }
        WriteCondition.Imported imported = ReplicationDecider.importOf(write);
        byte[] announced = rows.findBytes(announcement(write));
        if (announced != null) {
            return Announced.decode(announced).claims() ? Writer.CLIENT : Writer.MIGRATION;
        }
        return imported != null && imported.replica() == null ? Writer.MIGRATION : Writer.OTHER;
    }

    boolean isClaimed(ForKey write) {
        return rows.findBytes(ObjectKeys.ofKey('c', write.bucket(), write.key())) != null;
    }

    void add(KeyClaimed event) {
        rows.putBytes(
                ObjectKeys.ofKey('c', event.bucket(), event.key()),
                event.baseline().getBytes(StandardCharsets.UTF_8));
    }

    /** Keeps a claim without its baseline, which could confirm a guess of the purged content. */
    void forgetBaseline(ObjectPurged event) {
        Bytes claim = ObjectKeys.ofKey('c', event.bucket(), event.key());
        if (rows.findBytes(claim) != null) {
            rows.putBytes(claim, ClaimBaseline.ABSENT.getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Records an announcement, ends one with its write, or releases claims. */
    void store(ObjectCommand command, Writer writer, ObjectReply reply, CommandTimestamp at) {
        // The sender repeats a command after these rejections, with the same id.
        if (reply instanceof ObjectRejected rejected
                && (rejected.reason() == Rejection.WRITES_PAUSED
                        || rejected.reason() == Rejection.BUCKET_FENCED)) {
            return;
        }
        switch (command) {
            case AnnounceWrite announce ->
                    history.retain(
                            ObjectKeys.announcedWrite(
                                    announce.bucket(), announce.key(), announce.write()),
                            new Announced(announce.claims(), announce.epoch()).encode(),
                            new CommandTimestamp(at.timeMs() + ANNOUNCEMENT_MS_MIN, at.offset()));
            case ReleaseClaims release -> release(release);
            case ForKey write when writer != Writer.OTHER -> endAnnouncement(write);
            default -> {}
        }
    }

    private void endAnnouncement(ForKey write) {
        byte[] row = rows.findBytes(announcement(write));
        if (row == null) {
            return;
        }
        rows.drop(announcement(write));
        long epoch = Announced.decode(row).epoch();
        if (epoch > claimedEpoch(write.bucket()) && isClaimed(write)) {
            rows.putBytes(
                    ObjectKeys.claimedEpoch(write.bucket()),
                    ByteBuffer.allocate(Long.BYTES).putLong(epoch).array());
        }
    }

    /** A late command leaves the announcements and the claims of a later migration. */
    private void release(ReleaseClaims release) {
        BucketId bucket = release.bucket();
        dropBatch(
                ObjectKeys.ofPrefix('d', bucket, ""),
                row -> Announced.decode(row).epoch() <= release.epoch());
        if (claimedEpoch(bucket) <= release.epoch()) {
            Bytes claims = ObjectKeys.ofPrefix('c', bucket, "");
            dropBatch(claims, _ -> true);
            if (rows.isEmpty(claims)) {
                rows.drop(ObjectKeys.claimedEpoch(bucket));
            }
        }
    }

    private long claimedEpoch(BucketId bucket) {
        byte[] epoch = rows.findBytes(ObjectKeys.claimedEpoch(bucket));
        return epoch == null ? 0 : ByteBuffer.wrap(epoch).getLong();
    }

    private void dropBatch(Bytes prefix, Predicate<byte[]> isDropped) {
        rows.list(prefix, StoreKeys.after(prefix), DROPPED_PER_COMMAND_MAX, Map::entry).stream()
                .filter(row -> isDropped.test(row.getValue()))
                .forEach(row -> rows.drop(row.getKey()));
    }

    private static Bytes announcement(ForKey write) {
        return ObjectKeys.announcedWrite(write.bucket(), write.key(), write.commandId());
    }
}
