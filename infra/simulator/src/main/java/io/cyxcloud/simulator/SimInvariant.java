package io.cyxcloud.simulator;

/** The invariants checked in every simulation run. */
enum SimInvariant {
    /** A chunk event matches the chunk's shard locations and the set of failed nodes. */
    HEALTH_MATCHES_HOLDERS,
    /** No node whose heartbeats arrive is suspected or failed. */
    FALSE_ALARM,
    /** Nodes are not failed when more than a third of them go silent at once. */
    MASS_SILENCE,
    /** A silent node is marked failed in time. */
    DETECTION,
    /**
     * A chunk gets no second command within a lease, unless it became fully redundant in between.
     */
    SINGLE_OWNER,
    /**
     * In-flight repairs stay within the budget, and less urgent repairs leave the reserved part
     * free.
     */
    BUDGET,
    /** The budget's in-flight count equals the number of repairs in flight. */
    IN_FLIGHT_COUNT,
    /** Repairs target only nodes that accept shards. */
    TARGET,
    /** No node is the sole holder of two shards of a chunk. */
    TWO_ON_A_NODE,
    /** A repair puts no more shards in a datacenter than the storage class allows. */
    DATACENTER,
    /** A failed node gets its grace period while enough shards are available. */
    GRACE,
    /** The backoff after a failed attempt is respected. */
    BACKOFF,
    /** A more urgent repair does not wait behind a less urgent one. */
    URGENCY,
    /** An agent does not rebuild an available shard. */
    NEEDLESS_REBUILD,
    /** After the faults end, every decodable chunk becomes fully redundant in bounded time. */
    HEALED,
    /** Once the cluster has settled, the log matches the disks. */
    LOG_MATCHES_DISKS,
    /** Once the cluster has settled, repair keeps rows only for lost chunks. */
    NOTHING_LEFT_OVER
}
