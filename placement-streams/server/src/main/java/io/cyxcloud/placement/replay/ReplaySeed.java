package io.cyxcloud.placement.replay;

import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.runtime.RecordAnchor;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StandaloneRocksStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;

/**
 * A new store for one replayed partition, with the rows of the newest checkpoint that fits the
 * replayed range, or none.
 *
 * @param offsets the next offset to fold, for each input
 */
record ReplaySeed(StandaloneRocksStore store, Map<TopicPartition, Long> offsets) {
    /**
     * Creates the store in a subdirectory. Blocking.
     *
     * @param ends the exclusive end offsets of the replay
     * @throws IOException if an input is truncated and no intact checkpoint fits
     */
    static ReplaySeed create(
            AggregateKind kind,
            int partition,
            Path directory,
            ReplayStart start,
            RecordCursor log,
            Map<TopicPartition, Long> ends)
            throws IOException {
        Path path = directory.resolve(kind.store() + "-" + partition);
        List<TopicPartition> inputs =
                kind.inputs().stream().map(topic -> new TopicPartition(topic, partition)).toList();
        boolean truncated = !log.areComplete(inputs);
        List<String> rejected = new ArrayList<>();
        if (truncated || start.preferCheckpoint()) {
            for (var image : start.checkpoints().images(kind.store(), partition)) {
                StandaloneRocksStore store = new StandaloneRocksStore(path);
                try {
                    image.read((key, value) -> store.put(Bytes.wrap(key), value));
                    return new ReplaySeed(store, offsets(new Rows(store), inputs, log, ends));
                } catch (IOException e) {
                    rejected.add(String.valueOf(e.getMessage()));
                    discard(store, path);
                } catch (RuntimeException e) {
                    store.close();
                    throw e;
                }
            }
        }
        if (truncated) {
            throw new IOException(
                    "the log of %s-%d is truncated, and %s"
                            .formatted(
                                    kind.store(),
                                    partition,
                                    rejected.isEmpty()
                                            ? "no checkpoint was found"
                                            : "no checkpoint fits: "
                                                    + String.join("; ", rejected)));
        }
        return new ReplaySeed(
                new StandaloneRocksStore(path),
                inputs.stream().collect(Collectors.toMap(input -> input, _ -> 0L)));
    }

    private static Map<TopicPartition, Long> offsets(
            Rows rows,
            List<TopicPartition> inputs,
            RecordCursor log,
            Map<TopicPartition, Long> ends)
            throws IOException {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (int index = 0; index < inputs.size(); index++) {
            TopicPartition input = inputs.get(index);
            long applied = rows.position(index);
            if (applied >= ends.getOrDefault(input, 0L)) {
                throw new IOException("it is later than the end of the replay in " + input);
            }
            RecordAnchor anchor =
                    applied < 0 ? null : new RecordAnchor(applied, rows.positionChecksum(index));
            Optional<String> mismatch = RecordAnchor.mismatch(log, input, anchor);
            if (mismatch.isPresent()) {
                throw new IOException(mismatch.get());
            }
            offsets.put(input, applied + 1);
        }
        return offsets;
    }

    private static void discard(StandaloneRocksStore store, Path path) throws IOException {
        store.close();
        try (Stream<Path> files = Files.list(path)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        Files.delete(path);
    }
}
