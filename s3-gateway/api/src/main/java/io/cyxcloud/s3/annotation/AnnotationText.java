package io.cyxcloud.s3.annotation;

import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.ingest.api.BodySource;
import io.cyxcloud.s3.object.ObjectBodies;
import io.cyxcloud.s3.protocol.core.S3Error;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;

/** Checks an annotation's size and encoding while its body is read. Not thread-safe. */
final class AnnotationText implements BodySource {
    private static final int BUFFER_BYTES = 4 << 10;

    private final BodySource source;
    private final CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();

    /** Between reads, the first bytes of an incomplete character. */
    private final ByteBuffer undecoded = ByteBuffer.allocate(BUFFER_BYTES);

    private final CharBuffer decoded = CharBuffer.allocate(BUFFER_BYTES);
    private long readBytes;

    AnnotationText(BodySource source) {
        this.source = source;
    }

    /**
     * Rejects a size that an annotation cannot have.
     *
     * @throws S3Exception InvalidRequest, EntityTooLarge
     */
    static void checkSize(long sizeBytes) {
        if (sizeBytes == 0) {
            throw S3Error.INVALID_REQUEST.failure("An annotation must have at least one byte.");
        }
        if (sizeBytes > Annotation.SIZE_BYTES_MAX) {
            throw S3Error.ENTITY_TOO_LARGE
                    .failure()
                    .with("ProposedSize", Long.toString(sizeBytes))
                    .with("MaxSizeAllowed", Integer.toString(Annotation.SIZE_BYTES_MAX));
        }
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        int before = into.position();
        int count = source.read(into);
        if (count > 0) {
            readBytes += count;
            checkSize(readBytes);
            decode(into.duplicate().flip().position(before));
        }
        return count;
    }

    @Override
    public void onStall(Runnable paused) {
        source.onStall(paused);
    }

    /**
     * Checks the end of the body.
     *
     * @throws S3Exception InvalidRequest, UnsupportedMediaType
     */
    void finish() {
        checkSize(readBytes);
        if (undecoded.position() > 0) {
            throw S3Error.UNSUPPORTED_MEDIA_TYPE.failure();
        }
    }

    private void decode(ByteBuffer piece) {
        while (piece.hasRemaining()) {
            var _ = ObjectBodies.move(piece, undecoded);
            if (decoder.decode(undecoded.flip(), decoded.clear(), false).isError()) {
                throw S3Error.UNSUPPORTED_MEDIA_TYPE.failure();
            }
            undecoded.compact();
        }
    }
}
