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
import org.apache.kafka.common.utils.Bytes;

/**
 * Stores one partition's claims, and the announced writes that are not decided yet. See {@link
 * ClaimDecider}. Confined to the task's thread.
 */
record ClaimTables(Rows rows) {
    /** Bounds the work of one command. Its sender repeats it until no claim is left. */
    private static final int DROPPED_PER_COMMAND_MAX = 5_000;

    Writer writerOf(ObjectCommand command) {
        if (!(command instanceof ForKey write)) {
            return Writer.OTHER;
        }
        WriteCondition.Imported imported = ReplicationDecider.importOf(write);
        byte[] announced = rows.findBytes(announcement(write));
        if (announced != null) {
            return announced[0] == 1 ? Writer.CLIENT : Writer.MIGRATION;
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
    void store(ObjectCommand command, Writer writer, ObjectReply reply) {
        // The sender repeats a command after these rejections, with the same id.
        if (reply instanceof ObjectRejected rejected
                && (rejected.reason() == Rejection.WRITES_PAUSED
                        || rejected.reason() == Rejection.BUCKET_FENCED)) {
            return;
        }
        switch (command) {
            case AnnounceWrite announce -> announce(announce);
            case ReleaseClaims release when epoch(release.bucket()) <= release.epoch() -> {
                dropBatch(ObjectKeys.ofPrefix('c', release.bucket(), ""));
                dropBatch(ObjectKeys.ofPrefix('d', release.bucket(), ""));
            }
            case ForKey write
                    when writer != Writer.OTHER && rows.findBytes(announcement(write)) != null ->
                    rows.drop(announcement(write));
            default -> {}
        }
    }

    private void announce(AnnounceWrite announce) {
        rows.putBytes(
                ObjectKeys.announcedWrite(announce.bucket(), announce.key(), announce.write()),
                new byte[] {(byte) (announce.claims() ? 1 : 0)});
        if (announce.epoch() > epoch(announce.bucket())) {
            rows.putBytes(
                    ObjectKeys.announcedEpoch(announce.bucket()),
                    ByteBuffer.allocate(Long.BYTES).putLong(announce.epoch()).array());
        }
    }

    private long epoch(BucketId bucket) {
        byte[] epoch = rows.findBytes(ObjectKeys.announcedEpoch(bucket));
        return epoch == null ? 0 : ByteBuffer.wrap(epoch).getLong();
    }

    private void dropBatch(Bytes prefix) {
        rows.list(prefix, StoreKeys.after(prefix), DROPPED_PER_COMMAND_MAX, (key, _) -> key)
                .forEach(rows::drop);
    }

    private static Bytes announcement(ForKey write) {
        return ObjectKeys.announcedWrite(write.bucket(), write.key(), write.commandId());
    }
}
