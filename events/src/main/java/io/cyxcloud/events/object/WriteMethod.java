package io.cyxcloud.events.object;

/** The S3 operation that wrote an object in a single request. */
public enum WriteMethod {
    PUT,
    POST,
    COPY
}
