package io.cyxcloud.placement.api.query;

/** The partitioned metadata tables. */
public enum MetadataTable {
    BUCKETS,
    OBJECTS,
    CHUNKS,
    IDENTITY
}
