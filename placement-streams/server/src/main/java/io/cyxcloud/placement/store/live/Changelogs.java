package io.cyxcloud.placement.store.live;

import java.io.IOException;
import java.util.OptionalInt;
import org.apache.kafka.common.TopicPartition;

/**
 * Looks up the changelogs on the brokers. Blocking and thread-safe. Methods throw {@link
 * IOException} if the brokers do not respond, or an offset has been truncated.
 */
public interface Changelogs extends AutoCloseable {
    /**
     * The offsets that a partition has.
     *
     * @param end the high watermark, exclusive
     */
    record Extent(long start, long end) {}

    /** Returns the id of the partition's topic. */
    String topicId(TopicPartition changelog) throws IOException;

    Extent extent(TopicPartition changelog) throws IOException;

    /** Returns the CRC-32C of a record's key and value; empty if the offset has no record. */
    OptionalInt checksum(TopicPartition changelog, long offset) throws IOException;

    /**
     * Returns whether it is certain that no committed record has an offset in {@code [from, to)}.
     */
    boolean isEmpty(TopicPartition changelog, long from, long to) throws IOException;

    /** Throws while a store must not open, because other partitions are to be folded first. */
    default void requireTurn(TopicPartition changelog) throws IOException {}

    /** Returns a view with new clients, which look up the leaders again. The caller closes it. */
    Changelogs connectAgain();

    @Override
    void close();
}
