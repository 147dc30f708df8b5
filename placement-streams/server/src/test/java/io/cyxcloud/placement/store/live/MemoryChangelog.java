package io.cyxcloud.placement.store.live;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cyxcloud.placement.store.CheckpointSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** One changelog partition with its checkpoints. Offsets without a committed record are gaps. */
final class MemoryChangelog implements Changelogs, CheckpointSource {
    private final NavigableMap<Long, ConsumerRecord<byte[], byte[]>> committed = new TreeMap<>();
    private final List<Image> images = new ArrayList<>();
    private String topicId = "first";
    private long start;
    private long end;
    private boolean disksDown;
    private long deposedEnd = Long.MAX_VALUE;

    /** Appends a record that counts as committed, and returns it. */
    @SuppressWarnings("NullAway") // Kafka does not annotate that a tombstone has no value.
    synchronized ConsumerRecord<byte[], byte[]> append(String key, @Nullable String value) {
        byte[] bytes = value == null ? null : value.getBytes(UTF_8);
        var record = new ConsumerRecord<>("changelog", 0, end, key.getBytes(UTF_8), bytes);
        committed.put(end++, record);
        return record;
    }

    /** Appends markers or aborted records. */
    synchronized void skip(long count) {
        end += count;
    }

    synchronized long end() {
        return end;
    }

    /** Returns the committed records from an offset, as a consumer without a reset policy does. */
    synchronized List<ConsumerRecord<byte[], byte[]>> from(long offset) {
        if (offset < start || offset > end) {
            throw new IllegalArgumentException(offset + " is out of range");
        }
        return List.copyOf(committed.tailMap(offset, true).values());
    }

    /** Returns the fold of all committed records, including the truncated ones. */
    synchronized NavigableMap<String, String> rows() {
        NavigableMap<String, String> rows = new TreeMap<>();
        for (var record : committed.values()) {
            String key = new String(record.key(), UTF_8);
            if (record.value() == null) {
                rows.remove(key);
            } else {
                rows.put(key, new String(record.value(), UTF_8));
            }
        }
        return rows;
    }

    /** Adds a checkpoint at the end offset. A damaged one fails after a wrong row. */
    synchronized void checkpoint(boolean isDamaged) {
        images.addFirst(new Rows(end, rows(), isDamaged));
    }

    synchronized void truncate() {
        start = end;
    }

    synchronized void loseTail(long from) {
        committed.tailMap(from, true).clear();
        end = from;
    }

    synchronized void recreate() {
        loseTail(0);
        start = 0;
        topicId += "-again";
    }

    /** Reports the current end offset until a new client connects. */
    synchronized void deposeLeader() {
        deposedEnd = end;
    }

    synchronized void setDisksDown(boolean down) {
        disksDown = down;
    }

    @Override
    public synchronized List<Image> images(String store, int partition) throws IOException {
        if (disksDown) {
            throw new IOException("the disks are down");
        }
        return List.copyOf(images);
    }

    @Override
    public synchronized String topicId(TopicPartition changelog) {
        return topicId;
    }

    @Override
    public synchronized Extent extent(TopicPartition changelog) {
        return new Extent(start, Math.min(end, deposedEnd));
    }

    @Override
    public synchronized OptionalInt checksum(TopicPartition changelog, long offset) {
        var record = committed.get(offset);
        return record == null
                ? OptionalInt.empty()
                : OptionalInt.of(ChangelogPosition.checksum(record.key(), record.value()));
    }

    @Override
    public synchronized boolean isEmpty(TopicPartition changelog, long from, long to) {
        return committed.subMap(from, to).isEmpty();
    }

    @Override
    public synchronized Changelogs connectAgain() {
        deposedEnd = Long.MAX_VALUE;
        return this;
    }

    @Override
    public void close() {}

    private record Rows(long changelogOffset, NavigableMap<String, String> rows, boolean isDamaged)
            implements Image {
        @Override
        public void read(BiConsumer<byte[], byte[]> sink) throws IOException {
            if (isDamaged) {
                sink.accept("wrong".getBytes(UTF_8), new byte[1]);
                throw new IOException("the image is damaged");
            }
            rows.forEach((key, value) -> sink.accept(key.getBytes(UTF_8), value.getBytes(UTF_8)));
        }
    }
}
