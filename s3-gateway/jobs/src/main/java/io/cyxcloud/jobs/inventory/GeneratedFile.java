package io.cyxcloud.jobs.inventory;

import io.cyxcloud.ingest.api.BodySource;
import io.cyxcloud.s3.object.ObjectBodies;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A file that is generated incrementally as it is read. Only the encoder's buffer is held in
 * memory. Not thread-safe.
 */
abstract class GeneratedFile implements BodySource {
    private final ByteArrayOutputStream output;
    private ByteBuffer ready = ByteBuffer.allocate(0);
    private boolean ended;

    /**
     * Creates the file.
     *
     * @param output the buffer that {@link #generateMore} writes to
     */
    GeneratedFile(ByteArrayOutputStream output) {
        this.output = output;
    }

    /** Writes the next piece of the file. Returns false after writing the end. */
    abstract boolean generateMore() throws IOException;

    @Override
    public final int read(ByteBuffer into) throws IOException {
        while (!ready.hasRemaining()) {
            if (output.size() > 0) {
                ready = ByteBuffer.wrap(output.toByteArray());
                output.reset();
            } else if (ended) {
                return -1;
            } else {
                ended = !generateMore();
            }
        }
        return ObjectBodies.move(ready, into);
    }
}
