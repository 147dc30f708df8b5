package io.cyxcloud.placement.store;

import java.io.IOException;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * The checkpoints of the current log, from which a store is built when the beginning of its
 * changelog has been truncated. Blocking and thread-safe.
 */
public interface CheckpointSource {
    /** The committed rows of one partition of a store. */
    interface Image {
        /** Returns the changelog offset at which the changes after this image begin. */
        long changelogOffset();

        /**
         * Passes each key and value to the sink, in ascending unsigned key order.
         *
         * @throws IOException if the image is damaged or unavailable; the rows that the sink has
         *     received must then be discarded
         */
        void read(BiConsumer<byte[], byte[]> sink) throws IOException;
    }

    /**
     * Returns the images of a store's partition, newest first.
     *
     * @throws IOException if the checkpoints cannot be listed
     */
    List<Image> images(String store, int partition) throws IOException;
}
