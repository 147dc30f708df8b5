package io.cyxcloud.ingest.pack;

import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.PackShape;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.ingest.error.IngestException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Groups concurrent uploads into packs by group commit. A pack closes when it is full or when no
 * pack of its storage class and region is being written, so a lone upload waits for no timer. The
 * thread that opens a pack also writes it. Entries are complete before they join, so no pack waits
 * for a client. Thread-safe.
 */
final class PackQueue {
    /** Writes a pack and returns one body per entry. */
    interface Writer {
        List<ObjectBody.Packed> write(StorageClass storageClass, List<PackEntry> entries)
                throws InterruptedIOException;
    }

    private static final class Pack {
        final List<PackEntry> entries = new ArrayList<>();
        final CompletableFuture<@Nullable Void> closed = new CompletableFuture<>();
        final CompletableFuture<List<ObjectBody.Packed>> stored = new CompletableFuture<>();
        int sizeBytes;
    }

    /** The packs of one storage class and region. A pack is open only while another is written. */
    private static final class Lane {
        @Nullable Pack open;
        int writingCount;

        void closeOpenPack() {
            if (open != null) {
                writingCount++;
                open.closed.complete(null);
                open = null;
            }
        }
    }

    private final Writer writer;
    private final int packBytesMax;

    /** Bounded by the configured classes and regions. Guarded by this, as are the lanes. */
    private final Map<StorageClass, Lane> lanes = new HashMap<>();

    PackQueue(Writer writer, int packBytesMax) {
        this.writer = writer;
        this.packBytesMax = packBytesMax;
    }

    /**
     * Blocks until the entry is durable, or throws the failure of its pack. The waits ignore
     * interrupts, because another thread may be reading the entry; the timeouts of the pack writes
     * bound them.
     */
    ObjectBody.Packed store(StorageClass storageClass, PackEntry entry) {
        int sizeBytes = entry.sizeBytes();
        Lane lane;
        Pack pack;
        int index;
        synchronized (this) {
            lane = lanes.computeIfAbsent(storageClass, _ -> new Lane());
            pack = lane.open;
            if (pack == null
                    || pack.sizeBytes + sizeBytes > packBytesMax
                    || pack.entries.size() == PackShape.ENTRIES_MAX) {
                lane.closeOpenPack();
                pack = new Pack();
                lane.open = pack;
            }
            index = pack.entries.size();
            pack.entries.add(entry);
            pack.sizeBytes += sizeBytes;
            if (lane.writingCount == 0) {
                lane.closeOpenPack();
            }
        }
        if (index == 0) {
            write(storageClass, lane, pack);
        }
        try {
            return pack.stored.join().get(index);
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private void write(StorageClass storageClass, Lane lane, Pack pack) {
        pack.closed.join();
        try {
            pack.stored.complete(writer.write(storageClass, pack.entries));
        } catch (InterruptedIOException e) {
            pack.stored.completeExceptionally(
                    new IngestException(
                            IngestException.Kind.OVERLOADED,
                            "the write of a pack was interrupted",
                            e));
        } catch (RuntimeException | Error e) {
            pack.stored.completeExceptionally(e);
        } finally {
            synchronized (this) {
                if (--lane.writingCount == 0) {
                    lane.closeOpenPack();
                }
            }
        }
    }
}
