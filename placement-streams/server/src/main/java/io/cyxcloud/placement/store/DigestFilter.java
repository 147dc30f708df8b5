package io.cyxcloud.placement.store;

import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Selects the row content that is a function of the log alone and therefore belongs in a digest.
 */
@FunctionalInterface
public interface DigestFilter {
    /**
     * Includes every row of metadata. The task's positions in its topics are not metadata: a digest
     * lists the applied offsets separately.
     */
    DigestFilter ALL = (key, row) -> StoreKeys.isTaskBookkeeping(key) ? null : row;

    /** Returns the bytes of a row to digest, or null to omit the row. Must not perform lookups. */
    byte @Nullable [] contentOf(Bytes key, byte[] row);
}
