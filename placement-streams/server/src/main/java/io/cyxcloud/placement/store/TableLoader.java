package io.cyxcloud.placement.store;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.EnvOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/**
 * Writes sorted rows as table files for a store to adopt, which needs no memtable and no
 * compaction. Not thread-safe.
 */
final class TableLoader implements AutoCloseable {
    /** The size of the files that a compaction writes. Their filters fit into the block cache. */
    private static final long FILE_BYTES_MAX = 64L << 20;

    private final Path directory;
    private final Options options;
    private final EnvOptions files = new EnvOptions().setAllowFallocate(false);
    private final List<String> paths = new ArrayList<>();
    private @Nullable SstFileWriter writer;
    private long fileBytes;

    TableLoader(Path directory, Options options) {
        this.directory = directory;
        this.options = options;
    }

    /**
     * Adds a row.
     *
     * @throws RocksStore.Failure if it cannot be written, or its key is not above the previous one
     */
    void add(byte[] key, byte[] value) {
        try {
            if (writer == null) {
                paths.add(directory.resolve("load-" + paths.size()).toString());
                writer = new SstFileWriter(files, options);
                writer.open(paths.getLast());
            }
            writer.put(key, value);
            fileBytes += key.length + value.length;
            if (fileBytes >= FILE_BYTES_MAX) {
                finishFile();
            }
        } catch (RocksDBException e) {
            throw new RocksStore.Failure(directory, e);
        }
    }

    void ingestInto(RocksDB db) throws RocksDBException {
        finishFile();
        if (!paths.isEmpty()) {
            try (IngestExternalFileOptions ingest = new IngestExternalFileOptions()) {
                db.ingestExternalFile(paths, ingest.setMoveFiles(true));
            }
        }
    }

    private void finishFile() throws RocksDBException {
        if (writer != null) {
            writer.finish();
            writer.close();
            writer = null;
            fileBytes = 0;
        }
    }

    @Override
    public void close() {
        if (writer != null) {
            writer.close();
        }
        files.close();
    }
}
