package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.backup.archive.BaselineSource;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.RowCursor;
import io.cyxcloud.backup.format.core.BackupFile;
import io.cyxcloud.backup.format.core.CheckpointManifest;
import io.cyxcloud.backup.format.core.StoreImage;
import io.cyxcloud.events.chunk.PlacementEvent;
import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.placement.bucket.BucketTables;
import io.cyxcloud.placement.chunk.ChunkChangelog;
import io.cyxcloud.placement.identity.IdentityTables;
import io.cyxcloud.placement.membership.core.DiskFold;
import io.cyxcloud.placement.object.ObjectBaseline;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StandaloneRocksStore;
import io.cyxcloud.placement.store.StoreKeys;
import io.cyxcloud.runtime.process.DirectoryTree;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;

/**
 * Streams a checkpoint's rows as events. Blocking and not thread-safe.
 *
 * @param archived offsets that were committed before the checkpoint's cuts
 * @param scratch a directory for exclusive use, which exists only during a read
 */
record CheckpointEvents(
        LogBackup backup,
        CheckpointManifest checkpoint,
        long timeMs,
        Map<TopicPartition, Long> archived,
        Path scratch,
        Progress progress)
        implements BaselineSource.Snapshot {
    private static final int ROWS_PER_PROCEED = 10_000;

    private interface Translation {
        List<?> events(byte[] key, byte[] value) throws IOException;
    }

    /** An input's end is exact, so that no reader gets a placement whose release it has skipped. */
    @Override
    public long end(Topic<?> topic, int partition) throws IOException {
        int input = AggregateKind.CHUNKS.inputs().indexOf(topic.name());
        if (input < 0) {
            return archived.getOrDefault(new TopicPartition(topic.name(), partition), 0L);
        }
        StoreImage image = checkpoint.image(AggregateKind.CHUNKS.store(), partition).orElse(null);
        RowCursor rows = image == null ? () -> null : backup.rows(image);
        for (var row = rows.next(); row != null && row.key()[0] == 0; row = rows.next()) {
            if (row.value() != null && Arrays.equals(row.key(), StoreKeys.position(input).get())) {
                return ByteBuffer.wrap(row.value()).getLong() + 1;
            }
        }
        return 0;
    }

    @Override
    public void read(Topic<?> topic, int partition, int partitionCount, BaselineSource.Sink sink)
            throws IOException, InterruptedException {
        if (topic.equals(Topics.DISK_EVENTS)) {
            ClusterMap[] last = {ClusterMap.EMPTY};
            readRecords(Topics.CLUSTER_MAP, 0, map -> last[0] = map);
            for (DiskInfo disk : last[0].disks()) {
                for (Object event : DiskFold.baseline(disk, timeMs)) {
                    sink.accept(event);
                }
            }
            return;
        }
        var kind =
                Stream.of(AggregateKind.values())
                        .filter(one -> one.outputs().contains(topic))
                        .findFirst()
                        .orElse(AggregateKind.CHUNKS);
        for (StoreImage image : checkpoint.stores()) {
            // The object events keep their partition count when the stores grow.
            if (image.store().equals(kind.store())
                    && image.partition() % partitionCount == partition) {
                DirectoryTree.delete(scratch);
                var store =
                        StandaloneRocksStore.small(
                                Files.createDirectories(scratch).resolve("rows"));
                try {
                    read(image, translation(topic, image.partition(), new Rows(store)), sink);
                } finally {
                    store.discard();
                    DirectoryTree.delete(scratch);
                }
            }
        }
    }

    private void read(StoreImage image, Translation translation, BaselineSource.Sink sink)
            throws IOException, InterruptedException {
        RowCursor rows = backup.rows(image);
        long count = 0;
        for (var row = rows.next(); row != null; row = rows.next()) {
            if (row.value() != null) {
                for (Object event : translation.events(row.key(), row.value())) {
                    sink.accept(event);
                }
            }
            if (count++ % ROWS_PER_PROCEED == 0) {
                progress.proceed();
            }
        }
    }

    private Translation translation(Topic<?> topic, int partition, Rows lookup) throws IOException {
        if (topic.equals(Topics.OBJECT_EVENTS)) {
            return new ObjectBaseline(partition, lookup)::events;
        } else if (topic.equals(Topics.BUCKET_EVENTS)) {
            return BucketTables::baseline;
        } else if (topic.equals(Topics.IDENTITY_EVENTS)) {
            return IdentityTables::baseline;
        } else if (topic.equals(Topics.PLACEMENTS)) {
            return ofChunks((chunk, row) -> ChunkChangelog.placement(chunk, row).stream().toList());
        } else if (topic.equals(Topics.CHUNK_EVENTS)) {
            return ofChunks(ChunkChangelog::health);
        }
        // Only a placement has the shard size, and it may be folded after the acknowledgements.
        var codec = AvroCodec.strict(PlacementEvent.class);
        readRecords(
                Topics.PLACEMENTS,
                partition,
                event -> {
                    if (event instanceof ChunkPlaced placed) {
                        lookup.put(codec, key(placed.chunk()), placed);
                    }
                });
        return ofChunks((chunk, row) ->
                ChunkChangelog.shards(
                        chunk,
                        row,
                        () ->
                                lookup.find(codec, key(chunk)) instanceof ChunkPlaced placed
                                        ? placed.shardSizeBytes()
                                        : 0));
    }

    private <T> void readRecords(Topic<T> topic, int partition, Consumer<T> sink)
            throws IOException {
        int count = checkpoint.endOffsets().getOrDefault(topic.baseName(), List.of()).size();
        var decoder = RecordDecoder.strict(topic, () -> count);
        for (BackupFile file : checkpoint.records()) {
            backup.read(
                    file,
                    LogBackup.RECORDS,
                    record -> {
                        if (record.topic().equals(topic.baseName())
                                && record.partition() == partition) {
                            decoder.read(record.toConsumerRecord()).ifPresent(sink);
                        }
                    });
        }
    }

    private static Translation ofChunks(BiFunction<ChunkId, byte[], List<?>> events) {
        return (key, row) ->
                ChunkChangelog.chunk(key)
                        .<List<?>>map(id -> events.apply(id, row))
                        .orElse(List.of());
    }

    private static Bytes key(ChunkId chunk) {
        return Bytes.wrap(chunk.toString().getBytes(StandardCharsets.UTF_8));
    }
}
