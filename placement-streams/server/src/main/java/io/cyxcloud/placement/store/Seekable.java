package io.cyxcloud.placement.store;

import org.apache.kafka.common.utils.Bytes;

/** An iterator that can skip rows. A new one would search the index of every level again. */
interface Seekable {
    /** Continues at a later key of the range, or returns false if that needs a new iterator. */
    boolean trySeek(Bytes key);
}
