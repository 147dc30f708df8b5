package io.cyxcloud.billing.usage;

import io.cyxcloud.billing.usage.core.SizeStore;
import io.cyxcloud.placement.store.StandaloneRocksStore;
import io.cyxcloud.runtime.scratch.Scratch;
import java.nio.ByteBuffer;
import org.apache.kafka.common.utils.Bytes;

/** Stores sizes in scratch space, because there may be billions. Not thread-safe. */
final class DiskSizes implements SizeStore, AutoCloseable {
    private final Scratch scratch = new Scratch();
    private final StandaloneRocksStore rows =
            new StandaloneRocksStore(scratch.directory().resolve("sizes"));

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
    public void close() {
        rows.discard();
        scratch.close();
    }
}
