package io.cyxcloud.s3.handlers;

import io.cyxcloud.ingest.BodySource;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A file that is generated incrementally as it is read. Only the encoder's buffer is held in memory. Not thread-safe.
 */
abstract class MadeFile implements BodySource {
    private final ByteArrayOutputStream made;
    private ByteBuffer ready = ByteBuffer.allocate(0);
    private boolean ended;

    /**
 * Creates the file.
 * @param made the buffer that {@link #makeMore} writes to
 */
    MadeFile(ByteArrayOutputStream made) {
        this.made = made;
    }

    /**
 * Writes the next piece of the file. Returns false after writing the end.
 */
    abstract boolean makeMore() throws IOException;

    @Override
    public final int read(ByteBuffer into) throws IOException {
        while (!ready.hasRemaining()) {
            if (made.size() > 0) {
                ready = ByteBuffer.wrap(made.toByteArray());
                made.reset();
            } else if (ended) {
                return -1;
            } else {
                ended = !makeMore();
            }
        }
        return ObjectBodies.move(ready, into);
    }
}
