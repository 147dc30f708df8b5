package io.cyxcloud.s3.request;

import io.cyxcloud.ingest.api.BodySink;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/** The response to an S3 operation. Header names are spelled as they are sent. */
public sealed interface Reply {
    int status();

    Map<String, String> headers();

    /**
     * A response without a body. A Content-Length header gives the length that a GET would return.
     */
    record Empty(int status, Map<String, String> headers) implements Reply {
        public Empty {
            headers = Map.copyOf(headers);
        }
    }

    /** A text response. The content type is XML unless a Content-Type header is set. */
    record Document(int status, Map<String, String> headers, String text) implements Reply {
        public Document {
            headers = Map.copyOf(headers);
        }
    }

    /** A response with object data. The headers are sent with the first byte. */
    record Content(int status, Map<String, String> headers, long lengthBytes, Body body)
            implements Reply {
        /** The length of a body that lasts as long as its client listens. */
        public static final long UNBOUNDED = Long.MAX_VALUE;

        public Content {
            headers = Map.copyOf(headers);
        }
    }

    /** Writes exactly the declared number of bytes, or throws. */
    interface Body {
        void writeTo(BodySink sink) throws IOException;
    }

    /** Returns a copy with additional headers. */
    default Reply with(Map<String, String> more) {
        if (more.isEmpty()) {
            return this;
        }
        Map<String, String> all = new TreeMap<>(headers());
        all.putAll(more);
        return switch (this) {
            case Empty empty -> new Empty(empty.status, all);
            case Document document -> new Document(document.status, all, document.text);
            case Content content ->
                    new Content(content.status, all, content.lengthBytes, content.body);
        };
    }

    /** Returns a copy with a different status. */
    default Reply withStatus(int other) {
        return switch (this) {
            case Empty empty -> new Empty(other, empty.headers);
            case Document document -> new Document(other, document.headers, document.text);
            case Content content ->
                    new Content(other, content.headers, content.lengthBytes, content.body);
        };
    }

    static Reply xml(String document) {
        return new Document(200, Map.of(), document);
    }

    static Reply empty(int status) {
        return new Empty(status, Map.of());
    }
}
