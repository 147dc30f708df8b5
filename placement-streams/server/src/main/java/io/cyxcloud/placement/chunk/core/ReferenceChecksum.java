package io.cyxcloud.placement.chunk.core;

import static io.cyxcloud.events.value.SplitMix.mix;

import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.chunk.StreamEvent.ObjectWatermark;
import io.cyxcloud.events.chunk.StreamEvent.PackReferenced;
import io.cyxcloud.events.chunk.StreamEvent.PackReleased;
import io.cyxcloud.events.chunk.StreamEvent.StreamReferenced;
import io.cyxcloud.events.chunk.StreamEvent.StreamReleased;
import java.nio.ByteBuffer;

/**
 * The checksum of the references and releases that a chunk partition has received from one object
 * partition. Immutable.
 *
 * <p>The object partition keeps the sum of the {@link #hash}es that its commands imply, and sends
 * it with each watermark. If the sums differ, the chunk partition has missed a reference, or holds
 * a release whose command the log has lost. Either would delete live data, so it must reject the
 * watermark. Deletion is scheduled by watermarks and therefore stops.
 *
 * <p>After a recovery, the events of the last commands may arrive twice. They count once.
 *
 * @param offset the offset of the command that caused the newest event; -1 before the first
 * @param atMs log time of that command, Unix ms
 * @param firstHash hash of that command's first event, which marks the start of a repetition
 * @param sumBefore the sum before that command
 */
public record ReferenceChecksum(long offset, long atMs, long firstHash, long sumBefore, long sum) {
    public static final ReferenceChecksum EMPTY = new ReferenceChecksum(-1, 0, 0, 0, 0);

    /** The result of comparing a watermark with the events received. */
    public enum Comparison {
        MATCHES,
        /** A repeated watermark, older than events that were already received. */
        OUTDATED,
        DIFFERS
    }

    /** Decodes the result of {@link #toRow}. */
    public static ReferenceChecksum fromRow(byte[] bytes) {
        ByteBuffer row = ByteBuffer.wrap(bytes);
        return new ReferenceChecksum(
                row.getLong(), row.getLong(), row.getLong(), row.getLong(), row.getLong());
    }

    /** Returns the value that the chunk store keeps. */
    public byte[] toRow() {
        return ByteBuffer.allocate(5 * Long.BYTES)
                .putLong(offset)
                .putLong(atMs)
                .putLong(firstHash)
                .putLong(sumBefore)
                .putLong(sum)
                .array();
    }

    /** Returns a 64-bit hash of the event's kind, stream, owner, copy, command offset and time. */
    public static long hash(StreamEvent.ForStream event) {
        long hash = mix(mix(mix(event.offset()) ^ event.atMs()), event.stream().value());
        return switch (event) {
            case StreamReferenced referenced ->
                    mix((hash + 1) ^ referenced.copyId(), referenced.owner().value());
            case PackReferenced referenced -> mix(hash + 4, referenced.version().id().value());
            case PackReleased released ->
                    mix(
                            mix(hash + released.cause().name().hashCode()) ^ released.removedMs(),
                            released.version().value());
            case StreamReleased released ->
                    mix(
                            (hash + (released.purged() ? 3 : 2)) ^ released.copyId(),
                            released.owner().value());
        };
    }

    public ReferenceChecksum add(StreamEvent.ForStream event) {
        long hash = hash(event);
        if (event.offset() > offset) {
            return new ReferenceChecksum(event.offset(), event.atMs(), hash, sum, sum + hash);
        }
        if (event.offset() < offset) {
            return this;
        }
        long base = hash == firstHash ? sumBefore : sum;
        return new ReferenceChecksum(offset, atMs, firstHash, sumBefore, base + hash);
    }

    public Comparison compare(ObjectWatermark watermark) {
        if (watermark.offset() == ObjectWatermark.NO_CHECKSUM) {
            return Comparison.MATCHES;
        }
        // an earlier offset with a later time means that offsets were reused
        if (watermark.offset() < offset && watermark.watermarkMs() <= atMs) {
            return Comparison.OUTDATED;
        }
        return watermark.checksum() == sum ? Comparison.MATCHES : Comparison.DIFFERS;
    }
}
