package io.cyxcloud.billing.usage;

import io.cyxcloud.billing.usage.core.SizeStore;
import io.cyxcloud.placement.store.StandaloneRocksStore;
import io.cyxcloud.runtime.process.DirectoryTree;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.kafka.common.utils.Bytes;

/**
 * Stores sizes on disk, because there may be billions. The temporary directory is deleted on close.
 * Not thread-safe.
 */
final class DiskSizes implements SizeStore, AutoCloseable {
    private final Path directory;
    private final StandaloneRocksStore rows;

    DiskSizes() throws IOException {
        this.directory = Files.createTempDirectory("cyxcloud-usage");
        this.rows = new StandaloneRocksStore(directory.resolve("sizes"));
    }

    @Override
    public long get(byte[] key) {
        byte[] size = rows.get(Bytes.wrap(key));
        return size == null ? 0 : ByteBuffer.wrap(size).getLong();
    }

    @Override
    public void put(byte[] key, long size) {
        if (size == 0) {
            var _ = rows.delete(Bytes.wrap(key));
        } else {
            rows.put(Bytes.wrap(key), ByteBuffer.allocate(Long.BYTES).putLong(size).array());
        }
    }

    @Override
    public void close() throws IOException {
        rows.close();
        DirectoryTree.delete(directory);
    }
}
