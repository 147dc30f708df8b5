package io.cyxcloud.perf.s3;

/** The operations that an S3 benchmark runs. */
public enum OperationMix {
    PUT,
    GET,
    /** Seven GETs to three PUTs, evenly interleaved. */
    MIXED;

    /** Returns whether the operation with this number is a GET. */
    boolean isGet(long operation) {
        return switch (this) {
            case PUT -> false;
            case GET -> true;
            case MIXED -> operation * 7 % 10 < 7;
        };
    }

    boolean reads() {
        return this != PUT;
    }
}
