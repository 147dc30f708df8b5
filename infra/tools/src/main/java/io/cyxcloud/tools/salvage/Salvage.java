package io.cyxcloud.tools.salvage;

import static java.util.Objects.requireNonNull;

import io.cyxcloud.backup.files.DiskFiles;
import io.cyxcloud.backup.files.OfflineDisks;
import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.ingest.DataPath;
import io.cyxcloud.ingest.InlineBodies;
import io.cyxcloud.ingest.api.StreamReader;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.keys.ClientKey;
import io.cyxcloud.ingest.keys.KeyChoice;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.ingest.pack.PackedBodies;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.tools.salvage.core.FoundCopies;
import io.cyxcloud.tools.salvage.core.FoundObject;
import io.cyxcloud.tools.salvage.core.FoundStream;
import io.cyxcloud.tools.salvage.core.FoundVersion;
import io.cyxcloud.tools.salvage.core.PackedVersions;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/**
 * Restores objects from the stopped disks, using the normal read path. Blocking; an instance
 * supports one run.
 */
public final class Salvage implements AutoCloseable {
    private static final int PARALLELISM = 8;

    private final OfflineDisks disks;
    private final DiskFiles backup;
    private final InlineBodies inlineBodies;
    private final StreamLabelScanner scanner;
    private final DataPath path;
    private final Consumer<String> progress;
    private final List<ClientKey> customerKeys;
    private final LongAdder versions = new LongAdder();
    private final LongAdder bytes = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private PackedVersions packed = new PackedVersions();

    /**
     * Selects the objects to restore.
     *
     * @param buckets the bucket names; empty for all buckets
     * @param allVersions whether to restore older versions too
     */
    public record Selection(Set<String> buckets, boolean allVersions) {
        public Selection {
            buckets = Set.copyOf(buckets);
        }
    }

    /**
     * Opens all disks under the given directories.
     *
     * @param customerKeys the keys to try for SSE-C objects
     * @param progress receives progress lines
     */
    public Salvage(
            List<Path> directories,
            KeyRing keys,
            List<ClientKey> customerKeys,
            Consumer<String> progress)
            throws IOException {
        this.disks = OfflineDisks.open(directories, progress);
        this.backup = DiskFiles.ofDisks(disks, keys);
        this.customerKeys = List.copyOf(customerKeys);
        this.progress = progress;
        this.scanner = new StreamLabelScanner(disks, keys, progress);
        this.path = scanner.path();
        this.inlineBodies = new InlineBodies(keys);
    }

    /** Restores the selected objects to the target. */
    public SalvageReport run(Selection selection, SalvageTarget target) throws IOException {
        progress.accept("reading stream labels on %d disks".formatted(disks.count()));

        List<FoundStream> streams = scanner.run();
        try (LoggedObjects logged = LoggedObjects.read(backup, progress)) {
            List<FoundVersion> small = logged.versions();
            packed = scanner.packed();
            List<FoundVersion> inPacks = packed.versions(logged.known()::isInline);
            List<FoundVersion> others = new ArrayList<>(small);
            others.addAll(inPacks);
            FoundCopies copies =
                    FoundCopies.of(
                            logged.copies().stream()
                                    .filter(one ->
                                            !(one.body() instanceof ObjectBody.Packed entry)
                                                    || !packed.copiesOf(entry).isEmpty())
                                    .toList(),
                            streams);
            others.addAll(copies.versions());
            List<FoundObject> objects =
                    select(
                            selection,
                            withoutPurged(FoundObject.of(copies.otherStreams(), others), logged));
            progress.accept(
                    "found %,d objects in %,d streams, %,d pack entries and %,d bodies in the log"
                            .formatted(
                                    objects.size(), streams.size(), inPacks.size(), small.size()));
            var buckets = new TreeSet<>(objects.stream().map(FoundObject::bucket).toList());
            List<String> missing =
                    selection.buckets().stream()
                            .filter(name -> !buckets.contains(name))
                            .sorted()
                            .toList();
            if (!missing.isEmpty()) {
                throw new OperatorException(
                        "nothing was recovered, because no object of %s was found. Check --bucket, the disks and the key file"
                                .formatted(String.join(", ", missing)));
            }
            target.begin(buckets);
            restore(objects, logged, target);
            return new SalvageReport(
                    scanner.streamCount() + logged.unreadableCount(),
                    scanner.unlabelledCount() + logged.unreadableCount(),
                    scanner.incompleteCount(),
                    small.size(),
                    objects.size(),
                    versions.sum(),
                    bytes.sum(),
                    failed.sum(),
                    logged.hasFailed());
        }
    }

    /** The shards of a purged version remain until its purge has completed. */
    private static List<FoundObject> withoutPurged(List<FoundObject> found, LoggedObjects logged) {
        List<FoundObject> objects = new ArrayList<>();
        for (FoundObject object : found) {
            List<FoundVersion> versions =
                    object.versions().stream().filter(v -> !logged.known().isPurged(v)).toList();
            if (!versions.isEmpty()) {
                objects.add(new FoundObject(object.bucket(), object.key(), versions));
            }
        }
        return objects;
    }

    private static List<FoundObject> select(Selection selection, List<FoundObject> objects) {
        return objects.stream()
                .filter(object ->
                        selection.buckets().isEmpty()
                                || selection.buckets().contains(object.bucket()))
                .map(object -> selection.allVersions() ? object : object.newest())
                .toList();
    }

    private void restore(List<FoundObject> objects, LoggedObjects logged, SalvageTarget target) {
        try (ExecutorService workers =
                Executors.newFixedThreadPool(PARALLELISM, Thread.ofVirtual().factory())) {
            objects.forEach(object ->
                    workers.execute(() ->
                            object.versions()
                                    .forEach(version -> restore(version, logged, target))));
        }
    }

    private void restore(FoundVersion version, LoggedObjects logged, SalvageTarget target) {
        Path file = target.scratch().resolve("." + UUID.randomUUID() + ".part");
        try {
            switch (version.body()) {
                case Streamed(List<StreamManifest> streams) -> write(version, streams, file);
                case Packed body -> write(version, body, file);
                case Inline body ->
                        Files.write(
                                file,
                                inlineBodies.with(key(version)).decrypt(logged.withBytes(body)));
            }
            target.store(version, file);
            versions.increment();
            bytes.add(version.sizeBytes());
        } catch (IOException | RuntimeException e) {
            failed.increment();
            progress.accept("not restored: " + version + ": " + e.getMessage());
        } finally {
            delete(file);
        }
    }

    private void write(FoundVersion version, List<StreamManifest> streams, Path file)
            throws IOException {
        StreamReader reader = path.reader().with(key(version));
        try (FileChannel out =
                FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            reader.read(streams, 0, version.sizeBytes(), part -> append(part, out));
        }
    }

    /** Tries every copy of the entry, since a pack that was being deleted may be incomplete. */
    private void write(FoundVersion version, Packed body, Path file) throws IOException {
        IngestException failure = null;
        for (Packed copy : packed.copiesOf(body)) {
            PackedBodies bodies = path.packedBodies().with(key(version));
            try (FileChannel out =
                    FileChannel.open(
                            file,
                            StandardOpenOption.CREATE,
                            StandardOpenOption.TRUNCATE_EXISTING,
                            StandardOpenOption.WRITE)) {
                bodies.read(copy, 0, copy.lengthBytes(), part -> append(part, out));
                return;
            } catch (IngestException e) {
                failure = e;
            }
        }
        throw requireNonNull(failure);
    }

    private static void append(ByteBuf part, FileChannel out) throws IOException {
        try {
            while (part.isReadable()) {
                var _ = part.readBytes(out, part.readableBytes());
            }
        } finally {
            part.release();
        }
    }

    private KeyChoice key(FoundVersion version) {
        return switch (version.origin().attributes().encryption()) {
            case null -> KeyChoice.DEFAULT;
            case Encryption.KmsEncryption named -> KeyChoice.named(named.name(), named.context());
            case Encryption.CustomerKeyEncryption fingerprint -> customerKey(fingerprint);
        };
    }

    private KeyChoice customerKey(Encryption.CustomerKeyEncryption fingerprint) {
        for (ClientKey key : customerKeys) {
            if (key.matches(fingerprint)) {
                return _ -> key;
            }
        }
        throw new IllegalStateException(
                "it is encrypted with a customer-provided key (SSE-C). Use --customer-key.");
    }

    private void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            progress.accept("could not delete " + file + ": " + e.getMessage());
        }
    }

    @Override
    public void close() {
        disks.close();
    }
}
