package io.cyxcloud.placement.store.live;

import io.cyxcloud.events.log.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes a local copy of a store that holds only committed rows. It is stored as one line of its
 * format and these fields, followed by their CRC-32C.
 *
 * @param directory the name of the directory with the RocksDB files
 * @param topicId the Kafka id of the changelog, which changes if the topic is created again
 * @param task the id of the Kafka Streams task that uses the store
 * @param rowCount an estimate
 * @param unerased the {@link UnerasedKeys} of the writes before the position
 */
record Snapshot(
        String directory,
        String topicId,
        String task,
        ChangelogPosition position,
        long rowCount,
        Compaction compaction,
        List<KeyRange> unerased) {
    /** Raise it when a store's local files change. The rows belong to the log's format. */
    private static final String FORMAT = "state-1 ";

    /**
     * The last time that the store had no rows that were due for erasure.
     *
     * @param offset the changelog position then
     * @param timeMs Unix ms
     */
    record Compaction(long offset, long timeMs) {}

    String encode() {
        String fields =
                Stream.of(
                                directory,
                                topicId,
                                task,
                                position.next(),
                                position.markerFollows(),
                                position.anchorOffset(),
                                position.anchorChecksum(),
                                rowCount,
                                compaction.offset(),
                                compaction.timeMs())
                        .map(String::valueOf)
                        .collect(Collectors.joining(" "));
        return withChecksum(
                FORMAT
                        + fields
                        + unerased.stream()
                                .map(range -> " " + range.first() + " " + range.last())
                                .collect(Collectors.joining()));
    }

    /** Returns whether a description is intact, but of an older or newer format. */
    static boolean hasOtherFormat(String text) {
        return isIntact(text) && !text.startsWith(FORMAT);
    }

    /** Parses the result of {@link #encode}; empty if it is damaged or has another format. */
    static Optional<Snapshot> decode(String text) {
        if (!isIntact(text) || !text.startsWith(FORMAT)) {
            return Optional.empty();
        }
        String[] fields = text.substring(FORMAT.length()).split(" ", -1);
        List<KeyRange> unerased = new ArrayList<>();
        for (int index = 10; index + 2 < fields.length; index += 2) {
            unerased.add(new KeyRange(fields[index], fields[index + 1]));
        }
        return Optional.of(
                new Snapshot(
                        fields[0],
                        fields[1],
                        fields[2],
                        new ChangelogPosition(
                                Long.parseLong(fields[3]),
                                Boolean.parseBoolean(fields[4]),
                                Long.parseLong(fields[5]),
                                Integer.parseInt(fields[6])),
                        Long.parseLong(fields[7]),
                        new Compaction(Long.parseLong(fields[8]), Long.parseLong(fields[9])),
                        unerased));
    }

    static boolean isIntact(String text) {
        int checksumAt = text.lastIndexOf(' ');
        return checksumAt >= 0 && text.equals(withChecksum(text.substring(0, checksumAt)));
    }

    static String withChecksum(String fields) {
        int checksum = ChangelogPosition.checksum(fields.getBytes(StandardCharsets.UTF_8), null);
        return fields + " " + Integer.toHexString(checksum) + "\n";
    }
}
