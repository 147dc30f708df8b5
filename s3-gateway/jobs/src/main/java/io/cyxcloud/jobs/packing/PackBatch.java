package io.cyxcloud.jobs.packing;

import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectCommand.RelocateData;
import io.cyxcloud.events.object.PackShape;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.pack.PackEntry;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.StoredVersion;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects versions for the next pack of one storage class and region. It stores the pack before it
 * relocates them, so a crash leaves at most a pack that nothing refers to. If the storage class
 * cannot be written, it ignores further versions. Any other failed write skips only the versions of
 * that pack. The next pass finds them again. Not thread-safe.
 */
final class PackBatch {
    /** Writes a pack and returns one body per entry. */
    interface Writer {
        List<ObjectBody.Packed> write(StorageClass storageClass, List<PackEntry> entries)
                throws InterruptedIOException;
    }

    private static final Logger LOG = LoggerFactory.getLogger(PackBatch.class);

    private final StorageClass storageClass;
    private final int packBytesMax;
    private final Writer writer;
    private final Function<List<RelocateData>, List<ObjectReply>> relocator;
    private final PackerCounts counts;
    private final List<StoredVersion> versions = new ArrayList<>();
    private final List<PackEntry> entries = new ArrayList<>();
    private int sizeBytes;
    private boolean failed;

    PackBatch(
            StorageClass storageClass,
            int packBytesMax,
            Writer writer,
            Function<List<RelocateData>, List<ObjectReply>> relocator,
            PackerCounts counts) {
        this.storageClass = storageClass;
        this.packBytesMax = packBytesMax;
        this.writer = writer;
        this.relocator = relocator;
        this.counts = counts;
    }

    /** Adds a version. If it does not fit, the versions before it are stored first. */
    void add(StoredVersion version, PackEntry entry) throws InterruptedIOException {
        if (sizeBytes + entry.sizeBytes() > packBytesMax
                || entries.size() == PackShape.ENTRIES_MAX) {
            flush();
        }
        if (!failed) {
            versions.add(version);
            entries.add(entry);
            sizeBytes += entry.sizeBytes();
        }
    }

    int sizeBytes() {
        return sizeBytes;
    }

    boolean hasFailed() {
        return failed;
    }

    /** Stores the collected versions, if any, as a pack and relocates them to it. */
    void flush() throws InterruptedIOException {
        if (entries.isEmpty()) {
            return;
        }
        try {
            List<ObjectBody.Packed> bodies = write();
            if (!bodies.isEmpty()) {
                relocate(bodies);
            }
        } finally {
            versions.clear();
            entries.clear();
            sizeBytes = 0;
        }
    }

    /** Returns the bodies in the new pack, or none if it could not be written. */
    private List<ObjectBody.Packed> write() throws InterruptedIOException {
        try {
            return writer.write(storageClass, entries);
        } catch (LogUnavailableException e) {
            throw e; // No other pack can be written either.
        } catch (RuntimeException e) {
            failed = e instanceof IngestException;
            counts.addFailure(e);
            LOG.warn(
                    "cannot write a {} pack; retrying later: {}",
                    storageClass.label(),
                    e.toString());
            return List.of();
        }
    }

    private void relocate(List<ObjectBody.Packed> bodies) {
        counts.bytes().add(bodies.getFirst().shape().lengthBytes());
        List<RelocateData> commands = new ArrayList<>(bodies.size());
        for (int i = 0; i < bodies.size(); i++) {
            commands.add(
                    versions.get(i).relocateTo(new CommandId(UUID.randomUUID()), bodies.get(i)));
        }
        // A rejection means that the version changed meanwhile. Its entry is then garbage.
        for (ObjectReply reply : relocator.apply(commands)) {
            if (!(reply instanceof ObjectReply.ObjectRejected)) {
                counts.versions().increment();
            }
        }
    }
}
