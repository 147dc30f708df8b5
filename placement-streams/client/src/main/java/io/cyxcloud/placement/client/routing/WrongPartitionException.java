package io.cyxcloud.placement.client.routing;

/** A query named a key that has moved. {@link Partitions#routed} sends it again. */
final class WrongPartitionException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final int partitionCount;

    WrongPartitionException(int partitionCount) {
        super("another of " + partitionCount + " partitions owns the key");
        this.partitionCount = partitionCount;
    }
}
