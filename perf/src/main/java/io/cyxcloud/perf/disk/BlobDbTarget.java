package io.cyxcloud.perf.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.CompressionType;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/** Stores shards in RocksDB with key-value separation (BlobDB). */
final class BlobDbTarget implements StoreTarget {
    private static final long BLOB_BYTES_MIN = 1024;
    private static final long MEMTABLE_BYTES = 64L << 20;

    private final Options options;
    private final WriteOptions synced = new WriteOptions().setSync(true);
    private final RocksDB db;
    private final byte[] value;

    BlobDbTarget(Path directory, ShardSource source) throws IOException {
        Files.createDirectories(directory);
        this.options =
                new Options()
                        .setCreateIfMissing(true)
                        .setEnableBlobFiles(true)
                        .setMinBlobSize(BLOB_BYTES_MIN)
                        .setWriteBufferSize(MEMTABLE_BYTES)
                        .setCompressionType(CompressionType.NO_COMPRESSION);
        this.value = new byte[source.sizeBytes()];
        source.payload().readBytes(value);
        try {
            this.db = RocksDB.open(options, directory.toString());
        } catch (RocksDBException e) {
            throw new IOException(e);
        }
    }

    @Override
    public void put(long number) throws IOException {
        try {
            byte[] key = ByteBuffer.allocate(Long.BYTES).putLong(number).array();
            db.put(synced, key, value);
        } catch (RocksDBException e) {
            throw new IOException(e);
        }
    }

    /** Reads the entire value, because RocksDB has no range reads. */
    @Override
    public void get(long number, int offset, int lengthBytes) throws IOException {
        try {
            byte[] read = db.get(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
            if (read == null || read.length < offset + lengthBytes) {
                throw new IOException("shard " + number + " not found");
            }
        } catch (RocksDBException e) {
            throw new IOException(e);
        }
    }

    @Override
    public void close() {
        db.close();
        synced.close();
        options.close();
    }
}
