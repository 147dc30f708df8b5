package io.cyxcloud.s3.protocol.core;

/** The owner of a bucket or object, as shown in responses. */
public record Owner(String id, String displayName) {}
