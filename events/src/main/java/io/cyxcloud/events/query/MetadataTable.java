package io.cyxcloud.events.query;

/** The partitioned metadata tables. */
public enum MetadataTable {
    BUCKETS,
    OBJECTS,
    CHUNKS,
    IDENTITY
}
