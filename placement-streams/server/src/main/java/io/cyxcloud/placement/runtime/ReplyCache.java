package io.cyxcloud.placement.runtime;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.value.CommandId;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A ring buffer of the replies to a partition's last {@link #COUNT_MAX} commands, indexed by
 * offset. Replies are stored encoded. They live for seconds, and at ten objects each they dominated
 * the copying in garbage collection pauses. Thread-safe.
 *
 * @param <R> the reply type
 */
final class ReplyCache<R> {
    /** Sufficient because a sender fetches its reply within milliseconds. */
    static final int COUNT_MAX = 10_000;

    private static final int UNDECODED = 0;

    private final AvroCodec<R> codec;
    private final long[] offsets = new long[COUNT_MAX];
    private final int[] commandHashes = new int[COUNT_MAX];
    private final byte[][] replies = new byte[COUNT_MAX][];

    ReplyCache(AvroCodec<R> codec) {
        this.codec = codec;
        Arrays.fill(offsets, -1);
    }

    /** Stores a reply; {@code command} is null for a record that could not be decoded. */
    synchronized void put(long offset, @Nullable CommandId command, R reply) {
        commandHashes[slot(offset)] = command == null ? UNDECODED : hash(command);
        replies[slot(offset)] = codec.encode(reply);
        offsets[slot(offset)] = offset;
    }

    /**
     * Returns the reply at an offset. Returns null if there was none, if it has been evicted, or if
     * another command had this offset, which can happen when the log loses its tail.
     */
    synchronized @Nullable R find(long offset, CommandId command) {
        if (offset < 0 || offsets[slot(offset)] != offset) {
            return null;
        }
        int stored = commandHashes[slot(offset)];
        return stored == UNDECODED || stored == hash(command)
                ? codec.decode(replies[slot(offset)])
                : null;
    }

    /** Returns an odd hash, which therefore never equals {@link #UNDECODED}. */
    private static int hash(CommandId command) {
        return command.value().hashCode() << 1 | 1;
    }

    private static int slot(long offset) {
        return (int) (offset % COUNT_MAX);
    }
}
