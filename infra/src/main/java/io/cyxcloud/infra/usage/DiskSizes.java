package io.cyxcloud.infra.usage;

import io.cyxcloud.infra.process.FolderTree;
import io.cyxcloud.infra.usage.core.Sizes;
import io.cyxcloud.placement.streams.DiskRows;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.kafka.common.utils.Bytes;

/**
 * Stores sizes on disk, because there may be billions. The temporary directory is deleted on close. Not thread-safe.
 */
final class DiskSizes implements Sizes, AutoCloseable {
    private final Path folder;
    private final DiskRows rows;

    DiskSizes() throws IOException {
        this.folder = Files.createTempDirectory("cyxcloud-usage");
        this.rows = new DiskRows(folder.resolve("sizes"));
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
        FolderTree.delete(folder);
    }
}
