package io.cyxcloud.backup.archive;

import io.cyxcloud.backup.archive.PartitionFiles.LostFileException;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.log.LogArchive.Baseline;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.topic.Compaction;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.store.StandaloneRocksStore;
import io.cyxcloud.runtime.process.DirectoryTree;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.ObjLongConsumer;
import org.apache.kafka.common.utils.Bytes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts a partition's baseline and its oldest segments into a new baseline. The records are
 * copied as they are stored, so they stay redacted. Memory is bounded, because the {@link
 * Compaction} keeps its offsets on disk. Blocking; used once, by one thread.
 */
final class BaselineWriter {
    private static final Logger LOG = LoggerFactory.getLogger(BaselineWriter.class);

    private final PartitionFiles source;
    private final Baseline baseline;
    private final ArchiveExpiry.Callback proceed;
    private final SegmentBuilder<?> file;
    private long fileFrom;

    BaselineWriter(
            PartitionFiles source,
            Baseline baseline,
            int partitionCount,
            ArchiveExpiry.Callback proceed) {
        this.source = source;
        this.baseline = baseline;
        this.proceed = proceed;
        this.file = new SegmentBuilder<>(source.topic(), partitionCount);
    }

    /** Writes a baseline without records, which only records how much has expired. */
    void writeEmpty() throws IOException {
        finishFile(baseline.end());
    }

    /**
     * Writes the baseline. It takes effect with its last file.
     *
     * @param scratch a directory that is replaced, and deleted afterwards
     * @throws LostFileException if one of the partition's files is permanently damaged
     * @throws io.cyxcloud.events.codec.UnreadableRecordException for a record of newer software
     */
    void write(ArchiveExpiry.LiveLog log, Path scratch) throws IOException, InterruptedException {
        DirectoryTree.delete(scratch);
        Files.createDirectories(scratch);
        try (var offsets = new DiskOffsets(new StandaloneRocksStore(scratch.resolve("offsets")))) {
            Compaction compaction = new Compaction(offsets);
            source.readSegments(baseline.end(), decoding(source, compaction::add));
            addRelated(compaction, log);
            AvroCodec<?> codec = AvroCodec.strict(source.topic().valueType());
            PartitionFiles.Sink copy = records -> copy(records, codec, compaction);
            source.readBaseline(copy);
            source.readSegments(baseline.end(), copy);
            finishFile(baseline.end());
        } finally {
            DirectoryTree.delete(scratch);
        }
    }

    private void addRelated(Compaction compaction, ArchiveExpiry.LiveLog log)
            throws IOException, InterruptedException {
        ObjLongConsumer<Object> add = (event, _) -> compaction.addRelated(event);
        int partition = source.partition();
        try {
            if (source.topic().equals(Topics.PLACEMENTS)) {
                var chunks = PartitionFiles.list(source.files(), Topics.CHUNK_EVENTS, partition);
                chunks.readBaseline(decoding(chunks, add));
            } else if (source.topic().equals(Topics.CHUNK_EVENTS)) {
                // Kafka first, because a record is archived before it is truncated.
                log.read(Topics.PLACEMENTS, partition, compaction::addRelated);
                var placements = PartitionFiles.list(source.files(), Topics.PLACEMENTS, partition);
                placements.readSegments(Long.MAX_VALUE, decoding(placements, add));
                placements.readBaseline(decoding(placements, add));
            }
        } catch (LostFileException e) {
            LOG.debug("The other topic loses its baseline when this file expires", e);
        }
    }

    private PartitionFiles.Sink decoding(PartitionFiles files, ObjLongConsumer<Object> sink) {
        AvroCodec<?> codec = AvroCodec.strict(files.topic().valueType());
        return records -> {
            for (LoggedRecord record : records) {
                var value = record.value();
                if (value != null) {
                    sink.accept(codec.decode(value.toArray()), record.offset());
                }
            }
            proceed.run();
        };
    }

    private void copy(List<LoggedRecord> records, AvroCodec<?> codec, Compaction compaction)
            throws IOException, InterruptedException {
        for (LoggedRecord record : records) {
            var value = record.value();
            if (value != null && compaction.keeps(codec.decode(value.toArray()), record.offset())) {
                if (file.isFull()) {
                    finishFile(record.offset());
                }
                file.addStored(record);
            }
        }
        proceed.run();
    }

    private void finishFile(long to) throws IOException {
        source.files()
                .add(
                        source.baselineDirectory(baseline.end()),
                        source.segments().generation(),
                        fileFrom,
                        to,
                        baseline.latestMs(),
                        file.finish());
        fileFrom = to;
    }

    private record DiskOffsets(StandaloneRocksStore rows)
            implements Compaction.Offsets, AutoCloseable {
        @Override
        public long get(byte[] slot) {
            byte[] offset = rows.get(Bytes.wrap(slot));
            return offset == null ? -1 : ByteBuffer.wrap(offset).getLong();
        }

        @Override
        public void put(byte[] slot, long offset) {
            rows.put(Bytes.wrap(slot), ByteBuffer.allocate(Long.BYTES).putLong(offset).array());
        }

        @Override
        public void close() {
            rows.close();
        }
    }
}
