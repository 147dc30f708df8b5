package io.cyxcloud.placement.runtime;

/** Read access to a served partition of any table. Thread-safe. */
public interface PartitionView {
    /** Returns the tracker of the first input's applied offset, which also guards reads. */
    OpenPartition<?> open();

    PartitionDigester digests();
}
