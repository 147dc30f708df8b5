package io.cyxcloud.s3.post;

import io.cyxcloud.s3.body.RequestBody;
import io.cyxcloud.s3.body.Upload;
import io.cyxcloud.s3.post.core.PostPolicy.SizeRange;
import io.cyxcloud.s3.protocol.core.S3Error;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Exposes the file part of a form as an upload body. Its length is known only at its end, and
 * anything after it in the form is ignored. Not thread-safe.
 */
final class FormFile implements RequestBody {
    private static final int EPILOGUE_BYTES_MAX = 64 * 1024;

    private final FormData form;
    private final SizeRange sizes;
    private final RequestBody wire;
    private long readBytes;
    private boolean ended;

    FormFile(FormData form, SizeRange sizes, RequestBody wire) {
        this.form = form;
        this.sizes = sizes;
        this.wire = wire;
    }

    @Override
    public long lengthBytes() {
        return UNKNOWN_LENGTH;
    }

    @Override
    public boolean isSelfDelimiting() {
        return true;
    }

    /**
     * Reads as {@link RequestBody#read} does, and enforces the allowed size range.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception EntityTooLarge, EntityTooSmall,
     *     IncompleteBody
     */
    @Override
    public int read(ByteBuffer into) throws IOException {
        if (ended) {
            return -1;
        }
        int count = form.read(into);
        if (count >= 0) {
            readBytes += count;
            if (readBytes > sizes.max()) {
                throw Upload.tooLarge(readBytes, sizes.max());
            }
            return count;
        }
        if (readBytes < sizes.min()) {
            throw S3Error.ENTITY_TOO_SMALL
                    .failure()
                    .with("ProposedSize", Long.toString(readBytes))
                    .with("MinSizeAllowed", Long.toString(sizes.min()));
        }
        ended = true;
        skipEpilogue();
        return -1;
    }

    @Override
    public void onStall(Runnable paused) {
        wire.onStall(paused);
    }

    /**
     * Drains the rest of the form so that the connection can be reused. A longer epilogue closes
     * it.
     */
    private void skipEpilogue() throws IOException {
        ByteBuffer discard = ByteBuffer.allocate(4096);
        for (int skipped = 0; skipped < EPILOGUE_BYTES_MAX; skipped += discard.position()) {
            if (wire.read(discard.clear()) < 0) {
                return;
            }
        }
    }
}
