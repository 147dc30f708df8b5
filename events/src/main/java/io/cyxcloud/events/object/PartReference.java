package io.cyxcloud.events.object;

/** A part as listed in a CompleteMultipartUpload request. The ETag has no quotes. */
public record PartReference(int number, String etag) {}
