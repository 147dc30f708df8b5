package io.cyxcloud.shardstore.protocol;

import io.cyxcloud.events.trace.TraceContext;
import org.jspecify.annotations.Nullable;

/** Frame types with their wire codes and body size limits in bytes. Codes are never reused. */
enum FrameType {
    HELLO(1, 20, 256), // A longer HELLO has fields of a later version, which are ignored.
    PUT_BEGIN(2, 60, 60 + FrameFormat.CRCS_SIZE_BYTES_MAX),
    DATA(3, 1, FrameFormat.BODY_SIZE_BYTES_MAX),
    PUT_OK(4, 0, 0),
    GET(5, 32, 32),
    GET_BEGIN(6, 8, 8 + FrameFormat.CRCS_SIZE_BYTES_MAX),
    STAT(7, 24, 24),
    STAT_OK(8, 36, 36),
    PING(9, 0, 0),
    PONG(10, 0, 0),
    ERROR(11, 8, 8 + FrameFormat.MESSAGE_SIZE_BYTES_MAX),
    CANCEL(12, 0, 0),
    DELETE(13, 24, 24),
    DELETE_OK(14, 0, 0),
    LIST(15, 52, 52),
    LIST_PAGE(16, 8, 8 + FrameFormat.ENTRY_SIZE_BYTES * ShardLimits.PAGE_SHARDS_MAX),
    VERIFY(17, 24, 24),
    TRACE(20, TraceContext.TEXT_CHARS, TraceContext.TEXT_CHARS),
    WRITE(21, 48, 44 + FrameFormat.CRCS_SIZE_BYTES_MAX),
    FINISH(22, 44, 44),
    ABORT(23, 8, 8),
    CHECKSUM(24, 0, 0),
    CHECKSUM_OK(25, 8, 8);

    private static final FrameType[] BY_CODE = new FrameType[26];

    static {
        for (FrameType type : values()) {
            BY_CODE[type.code] = type;
            assert type.bodyBytesMax <= FrameFormat.BODY_SIZE_BYTES_MAX;
        }
    }

    final int code;
    final int bodyBytesMin;
    final int bodyBytesMax;

    FrameType(int code, int bodyBytesMin, int bodyBytesMax) {
        this.code = code;
        this.bodyBytesMin = bodyBytesMin;
        this.bodyBytesMax = bodyBytesMax;
    }

    static @Nullable FrameType ofCode(int code) {
        return code > 0 && code < BY_CODE.length ? BY_CODE[code] : null;
    }
}
