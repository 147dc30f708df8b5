package io.cyxcloud.perf.s3;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Receives a response body in pieces. */
@FunctionalInterface
interface BodySink {
    /** Consumes a piece. The buffer is reused after the call and need not be drained. */
    void accept(ByteBuffer part) throws IOException;
}
