package io.cyxcloud.events.log;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.codec.UnreadableRecordException;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a record that an archive file omits because they follow from the value: the marker,
 * and the key of the records that are written for every object. Both are hashes, which do not
 * compress. Thread-safe.
 */
public final class ArchivedRecords {
    /** Takes the place of the marker in a file. */
    public static final LoggedHeader OMITTED_MARKER = new LoggedHeader(RecordMarker.HEADER, null);

    private static final AvroCodec<ObjectCommand> COMMANDS =
            AvroCodec.forEvents(ObjectCommand.class);
    private static final AvroCodec<ObjectEvent> EVENTS = AvroCodec.forEvents(ObjectEvent.class);

    private ArchivedRecords() {}

    /** Returns the key to store for a valid record; null if it follows from the value. */
    public static @Nullable Bytes storedKey(byte[] key, Object value) {
        return Arrays.equals(key, keyOf(value)) ? null : Bytes.copyOf(key);
    }

    /** Returns a file's record with its key and its marker. */
    static LoggedRecord restore(LoggedRecord stored) {
        if (stored.value() == null) {
            return stored;
        }
        byte[] value = stored.value().toArray();
        byte[] marker =
                RecordMarker.of(stored.topic(), value).lastHeader(RecordMarker.HEADER).value();
        List<LoggedHeader> headers = new ArrayList<>(stored.headers());
        headers.replaceAll(header ->
                header.equals(OMITTED_MARKER)
                        ? new LoggedHeader(RecordMarker.HEADER, Bytes.copyOf(marker))
                        : header);
        return new LoggedRecord(
                stored.topic(),
                stored.partition(),
                stored.offset(),
                stored.timestampMs(),
                stored.key() == null ? restoreKey(stored.topic(), value) : stored.key(),
                stored.value(),
                headers);
    }

    /**
     * A record of newer software gets an empty key. Consumers then stop at it, whereas they would
     * skip a record without a key as foreign.
     */
    private static Bytes restoreKey(String topic, byte[] value) {
        AvroCodec<?> codec = topic.equals(Topics.OBJECT_COMMANDS.baseName()) ? COMMANDS : EVENTS;
        try {
            byte[] key = keyOf(codec.decode(value));
            return key == null ? Bytes.EMPTY : Bytes.copyOf(key);
        } catch (UnreadableRecordException e) {
            return Bytes.EMPTY;
        }
    }

    /** The set of types is part of the archive's format. */
    private static byte @Nullable [] keyOf(Object value) {
        return switch (value) {
            case ObjectCommand.ForKey command ->
                    RecordKeys.ofObject(command.bucket(), command.key());
            case ObjectEvent.ObjectCommitted event ->
                    RecordKeys.ofObject(event.bucket(), event.key());
            case ObjectEvent.DataRelocated event ->
                    RecordKeys.ofObject(event.bucket(), event.key());
            default -> null;
        };
    }
}
