package io.cyxcloud.s3.object;

import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.ingest.api.BodySink;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.placement.api.FoundVersion;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.s3.auth.AuthorizedBucket;
import io.cyxcloud.s3.protocol.core.CopySource;
import io.cyxcloud.s3.request.Backend;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The data of a version that a request has looked up. The data may be relocated at any time, so a
 * read that finds it gone looks up the version again.
 *
 * @param bucket the bucket name
 * @param asOfMs the time of an as-of read, Unix ms
 */
public record StoredBody(String bucket, String key, ObjectRow row, OptionalLong asOfMs) {
    private static final int RELOCATIONS_MAX = 3;

    /** Returns the data of a copy's source. */
    public static StoredBody of(CopySource source, ObjectRow row) {
        return new StoredBody(source.bucket(), source.key(), row, OptionalLong.empty());
    }

    /** Writes a range of the data to a sink. */
    public void read(Backend backend, long offset, long length, BodySink sink) throws IOException {
        if (length == 0) {
            return;
        }
        switch (row.version().body()) {
            case ObjectBody.Inline inline ->
                    sink.write(
                            Unpooled.wrappedBuffer(
                                    backend.inline().decrypt(inline), (int) offset, (int) length));
            case ObjectBody.Packed packed -> readPacked(backend, packed, offset, length, sink);
            case ObjectBody.Streamed streamed ->
                    backend.reader().read(streamed.streams(), offset, length, sink);
        }
    }

    private void readPacked(
            Backend backend, ObjectBody.Packed first, long offset, long length, BodySink sink)
            throws IOException {
        CountingSink counting = new CountingSink(sink);
        ObjectBody.Packed body = first;
        for (int relocations = 0; ; relocations++) {
            long sent = counting.sentBytes;
            try {
                backend.requirePacks().read(body, offset + sent, length - sent, counting);
                return;
            } catch (IngestException e) {
                boolean retry =
                        e.kind() == IngestException.Kind.UNREADABLE
                                && relocations < RELOCATIONS_MAX;
                ObjectBody.Packed moved = retry ? relocated(backend, body) : null;
                if (moved == null) {
                    throw e;
                }
                body = moved;
            }
        }
    }

    /** Returns the same bytes in another pack, or null if they have not moved. */
    private ObjectBody.@Nullable Packed relocated(Backend backend, ObjectBody.Packed old) {
        BucketRow in = AuthorizedBucket.resolve(backend.metadata(), bucket).orElse(null);
        if (in == null) {
            return null;
        }
        FoundVersion found =
                asOfMs.isPresent()
                        ? backend.metadata().findAsOf(in.bucket(), key, asOfMs.getAsLong())
                        : backend.metadata().find(in.bucket(), key, row.name());
        ObjectRow now = found.row();
        return now != null
                        && now.version().body() instanceof ObjectBody.Packed body
                        && body.key().equals(old.key())
                        && !body.pack().equals(old.pack())
                ? body
                : null;
    }

    private static final class CountingSink implements BodySink {
        private final BodySink sink;
        private long sentBytes;

        CountingSink(BodySink sink) {
            this.sink = sink;
        }

        @Override
        public void write(ByteBuf bytes) throws IOException {
            sentBytes += bytes.readableBytes();
            sink.write(bytes);
        }
    }
}
