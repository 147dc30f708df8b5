package io.cyxcloud.shardstore.reconcile;

/**
 * Signals that the metadata knows few of the shards on the disks. The event log either belongs to
 * another cluster or is not yet fully restored. Publishing the unknown shards to it would
 * eventually get them deleted.
 */
final class ForeignLogException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ForeignLogException(long unknownCount, long onDisk) {
        super(
                "metadata has no record of "
                        + unknownCount
                        + " of "
                        + onDisk
                        + " shards on the disks");
    }
}
