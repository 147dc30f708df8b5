package io.cyxcloud.placement.api;

import io.cyxcloud.placement.api.query.MetadataTable;

/** A placement instance that runs in the caller's process. Thread-safe. */
public interface LocalInstance {
    /** Returns the address at which it serves other processes. */
    QueryEndpoint endpoint();

    /** Returns whether it currently serves a partition. Cheap enough for every query. */
    boolean serves(MetadataTable table, int partition);

    /** Returns whether its group has other instances. */
    boolean hasPeers();

    /** Returns the route to its own partitions, which the caller must not close. */
    MetadataRoute queries();
}
