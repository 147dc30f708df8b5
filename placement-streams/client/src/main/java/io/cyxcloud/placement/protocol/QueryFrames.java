package io.cyxcloud.placement.protocol;

import io.cyxcloud.events.trace.TraceContext;
import io.vertx.core.buffer.Buffer;
import org.jspecify.annotations.Nullable;

/**
 * Splits a byte stream of queries or responses into frames. Not thread-safe.
 *
 * <pre>
 * | length of the rest (4) | correlation id (4) | flags (1) | timeout in ms (3) | Avro ... |
 * </pre>
 *
 * <p>The flags are {@link #STALE_OK} and {@link #TRACED}. With the latter, a {@link TraceContext}
 * follows the Avro payload. Flags and timeout are 0 in responses.
 */
public final class QueryFrames {
    private static final int LENGTH_BYTES = 4;
    private static final int HEADER_BYTES = 8;

    /** A stale response is acceptable. */
    private static final int STALE_OK = 1;

    /**
     * The query is part of a trace. A peer that does not know this flag never reads the trailing
     * context.
     */
    private static final int TRACED = 2;

    private static final int TIMEOUT_BITS = 24;

    /** The largest timeout that fits, more than four hours. */
    static final int TIMEOUT_MS_MAX = (1 << TIMEOUT_BITS) - 1;

    /** Receives complete frames. */
    public interface Sink {
        void frame(FrameHeader header, byte[] avro);
    }

    /**
     * The header of a frame.
     *
     * @param correlationId the query's id, chosen by the client
     * @param trace the query's trace, or null if it is not traced
     */
    public record FrameHeader(
            int correlationId, boolean staleOk, int timeoutMs, @Nullable TraceContext trace) {
        /** Returns the header of a response frame. */
        static FrameHeader forResponse(int correlationId) {
            return new FrameHeader(correlationId, false, 0, null);
        }
    }

    private final int avroBytesMax;
    private final Sink sink;
    private Buffer remainder = Buffer.buffer();

    /**
     * Creates a decoder.
     *
     * @param avroBytesMax the maximum payload size of one frame
     */
    public QueryFrames(int avroBytesMax, Sink sink) {
        this.avroBytesMax = avroBytesMax;
        this.sink = sink;
    }

    static Buffer frame(FrameHeader header, byte[] avro) {
        String trace = header.trace == null ? "" : header.trace.text();
        int flags = (header.staleOk ? STALE_OK : 0) | (trace.isEmpty() ? 0 : TRACED);
        int length = HEADER_BYTES + avro.length + trace.length();
        return Buffer.buffer(LENGTH_BYTES + length)
                .appendInt(length)
                .appendInt(header.correlationId)
                .appendInt(flags << TIMEOUT_BITS | Math.clamp(header.timeoutMs, 0, TIMEOUT_MS_MAX))
                .appendBytes(avro)
                .appendString(trace);
    }

    /**
     * Consumes received bytes and passes each complete frame to the sink.
     *
     * @throws IllegalArgumentException if a frame is malformed or too large
     */
    public void add(Buffer part) {
        Buffer all = remainder.length() == 0 ? part : remainder.appendBuffer(part);
        int at = 0;
        while (all.length() - at >= LENGTH_BYTES) {
            int length = all.getInt(at);
            if (length < HEADER_BYTES
                    || length > HEADER_BYTES + avroBytesMax + TraceContext.TEXT_CHARS) {
                throw new IllegalArgumentException("invalid frame length of " + length + " bytes");
            }
            int from = at + LENGTH_BYTES;
            if (all.length() - from < length) {
                break;
            }
            at = from + length;
            int flagsAndTimeout = all.getInt(from + Integer.BYTES);
            int flags = flagsAndTimeout >>> TIMEOUT_BITS;
            boolean traced =
                    (flags & TRACED) != 0 && length >= HEADER_BYTES + TraceContext.TEXT_CHARS;
            int end = traced ? at - TraceContext.TEXT_CHARS : at;
            sink.frame(
                    new FrameHeader(
                            all.getInt(from),
                            (flags & STALE_OK) != 0,
                            flagsAndTimeout & TIMEOUT_MS_MAX,
                            traced ? TraceContext.parse(all.getString(end, at)) : null),
                    all.getBytes(from + HEADER_BYTES, end));
        }
        remainder = at == all.length() ? Buffer.buffer() : all.getBuffer(at, all.length());
    }
}
