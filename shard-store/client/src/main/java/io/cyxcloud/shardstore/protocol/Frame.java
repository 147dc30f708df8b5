package io.cyxcloud.shardstore.protocol;

import io.cyxcloud.events.trace.TraceContext;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ShardId;
import io.netty.buffer.ByteBuf;

/**
 * One message of the shard protocol. {@link FrameFormat} defines the wire layout. The client
 * chooses request ids, which are positive and strictly increasing within a connection. Id 0 refers
 * to the connection itself.
 */
public sealed interface Frame {
    long requestId();

    /** The first frame of a request. */
    sealed interface RequestStart extends Frame {
        /** Returns the payload bytes that count against the in-flight limits. */
        default int costBytes() {
            return 0;
        }
    }

    /** A request that is followed by {@code lengthBytes} bytes of DATA. */
    sealed interface PayloadStart extends RequestStart {
        int lengthBytes();

        /** Pairs the payload with its checksums, without verifying them. Takes one reference. */
        ShardSlice sliceOf(ByteBuf payload);

        @Override
        default int costBytes() {
            return lengthBytes();
        }
    }

    /** A request of a streamed upload, whose id the client chooses uniquely per connection. */
    sealed interface UploadStep extends RequestStart {
        long uploadId();

        /** Returns the number of bytes of the shard that precede this step. */
        int offset();
    }

    /**
     * The first frame in each direction, with the sender's versions and limits.
     *
     * @param version newest supported version
     * @param versionMin oldest supported version
     * @param bodyBytesMax largest accepted frame body
     * @param requestsMax maximum concurrent requests on this connection
     * @param bytesMax maximum payload bytes in flight on this connection
     */
    record Hello(int version, int versionMin, int bodyBytesMax, int requestsMax, int bytesMax)
            implements Frame {
        /** The only version that this build supports. */
        public static final int VERSION = 4;

        /** Returns the HELLO of this build. */
        public static Hello of(int requestsMax, int bytesMax) {
            return new Hello(
                    VERSION, VERSION, FrameFormat.BODY_SIZE_BYTES_MAX, requestsMax, bytesMax);
        }

        /**
         * Returns the newest version that both sides support. Throws {@link ShardException}
         * (PROTOCOL) if there is none.
         */
        public int negotiate(Hello other) {
            int agreed = Math.min(version, other.version);
            if (agreed < Math.max(versionMin, other.versionMin)) {
                throw new ShardException(
                        ShardFailure.PROTOCOL,
                        "no common version: local %d to %d, peer %d to %d"
                                .formatted(versionMin, version, other.versionMin, other.version));
            }
            return agreed;
        }

        @Override
        public long requestId() {
            return 0;
        }
    }

    /** Stores a whole shard. */
    record PutBegin(long requestId, ShardId id, int lengthBytes, Bytes blake3, BlockCrcs crcs)
            implements PayloadStart {
        @Override
        public ShardSlice sliceOf(ByteBuf payload) {
            return new ShardSlice(payload, 0, crcs.values());
        }
    }

    /** Sends one piece of a shard. The piece at offset 0 opens the upload. */
    record Write(
            long requestId,
            long uploadId,
            ShardId id,
            int lengthBytesMax,
            int offset,
            int lengthBytes,
            BlockCrcs crcs)
            implements PayloadStart, UploadStep {
        @Override
        public ShardSlice sliceOf(ByteBuf payload) {
            return new ShardSlice(payload, ShardSlice.firstBlockOf(offset), crcs.values());
        }
    }

    /** Ends an upload at {@code offset} bytes and makes the shard durable. */
    record Finish(long requestId, long uploadId, int offset, Bytes blake3) implements UploadStep {}

    /** Discards an upload, if it is still open. */
    record Abort(long requestId, long uploadId) implements RequestStart {}

    /**
     * Payload bytes: a complete DATA frame when outbound, and any fragment of one when inbound.
     * Fragments of a request arrive in order, with arbitrary boundaries. Owns one reference of the
     * buffer.
     */
    record Data(long requestId, ByteBuf bytes) implements Frame {}

    /** Confirms that a shard is durable, a piece is consumed or an upload is discarded. */
    record PutOk(long requestId) implements Frame {}

    /** Requests the blocks that cover a range. */
    record Get(long requestId, ShardId id, int offset, int lengthBytes) implements RequestStart {
        @Override
        public int costBytes() {
            return ShardSlice.coverBytesMax(offset, lengthBytes);
        }
    }

    /** Starts a get response. Complete blocks follow as {@code lengthBytes} bytes of DATA. */
    record GetBegin(long requestId, int lengthBytes, int firstBlock, BlockCrcs crcs)
            implements Frame {}

    record Stat(long requestId, ShardId id) implements RequestStart {}

    record StatOk(long requestId, ShardStat stat) implements Frame {}

    record Ping(long requestId) implements RequestStart {}

    record Pong(long requestId) implements Frame {}

    /** Deletes a shard. */
    record Delete(long requestId, ShardId id) implements RequestStart {}

    /** Confirms that the shard is durably deleted or did not exist. */
    record DeleteOk(long requestId) implements Frame {}

    /** Requests one page of a range of the inventory. */
    record ListShards(long requestId, ShardRange range, int countMax) implements RequestStart {
        public ListShards {
            if (countMax < 1 || countMax > ShardLimits.PAGE_SHARDS_MAX) {
                throw new IllegalArgumentException("invalid page size " + countMax);
            }
        }
    }

    record ListPage(long requestId, ShardPage page) implements Frame {}

    /** Requests {@link ShardHandler#checksum}. */
    record Checksum(long requestId) implements RequestStart {}

    record ChecksumOk(long requestId, long checksum) implements Frame {}

    /** Requests verification of a shard on disk. The response is the same as for STAT. */
    record Verify(long requestId, ShardId id) implements RequestStart {}

    /** Carries the trace context of the following request with the same id. */
    record Trace(long requestId, TraceContext context) implements Frame {}

    /**
     * Ends a request with an error, or the connection if the request id is 0.
     *
     * @param retryAfterMs suggested delay in milliseconds, or 0 if unknown
     */
    record Failed(long requestId, ShardFailure failure, int retryAfterMs, String message)
            implements Frame {}

    /** Cancels a request. The client sends no more DATA and discards the response. */
    record Cancel(long requestId) implements Frame {}

    /**
     * Produced by the decoder for invalid input. Never sent.
     *
     * @param requestId the affected request, or 0 if the connection must close
     */
    record Malformed(long requestId, String reason) implements Frame {}
}
