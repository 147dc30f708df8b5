package io.cyxcloud.perf.s3;

import java.io.IOException;

/** A failed S3 request. Errors are counted by {@code kind}. */
final class S3Failure extends IOException {
    private static final long serialVersionUID = 1;
    private final String kind;

    S3Failure(String kind, String message) {
        super(message);
        this.kind = kind;
    }

    String kind() {
        return kind;
    }
}
