package io.cyxcloud.tools.salvage;

import static java.util.Objects.requireNonNull;

import io.cyxcloud.backup.files.DiskFiles;
import io.cyxcloud.backup.files.OfflineDisks;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.PackShape;
import io.cyxcloud.events.thread.ParallelKeys;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.Plural;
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
import io.cyxcloud.runtime.process.ProgressLines;
import io.cyxcloud.runtime.scratch.Scratch;
import io.cyxcloud.runtime.scratch.ScratchException;
import io.cyxcloud.tools.salvage.core.FoundVersion;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/**
 * Restores objects from the stopped disks, using the normal read path. Blocking; an instance
 * supports one run.
 */
public final class Salvage implements AutoCloseable {
    private static final int PARALLELISM = 8;

    /** Each takes up to 16 MiB of heap, and as much direct memory. */
    private static final int PACKS_IN_FLIGHT = 2;

    private final Scratch scratch = new Scratch();
    private final Candidates found = new Candidates(scratch);
    private final OfflineDisks disks;
    private final DiskFiles backup;
    private final InlineBodies inlineBodies;
    private final StreamLabelScanner scanner;
    private final DataPath path;
    private final Consumer<String> progress;
    private final List<ClientKey> customerKeys;
    private final ProgressLines versions;
    private final LongAdder bytes = new LongAdder();
    private final LongAdder failed = new LongAdder();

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
     * Opens the directories that {@link OfflineDisks#findDisks} has returned.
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
        this.disks = OfflineDisks.openFound(directories, true, progress);
        this.backup = DiskFiles.ofDisks(disks, keys);
        this.customerKeys = List.copyOf(customerKeys);
        this.progress = progress;
        this.versions = new ProgressLines(progress, "versions restored");
        this.scanner = new StreamLabelScanner(disks, keys, scratch, found, progress);
        this.path = scanner.path();
        this.inlineBodies = new InlineBodies(keys);
    }

    /** Restores the selected objects to the target. */
    public SalvageReport run(Selection selection, SalvageTarget target) throws IOException {
        progress.accept("reading stream labels on %s".formatted(Plural.of(disks.count(), "disk")));
        scanner.run();
        LoggedObjects logged = LoggedObjects.read(backup, scratch, found, progress);
        SalvagePlan plan = new SalvagePlan(found, selection, scratch, progress);
        progress.accept(
                "found %s; restoring %s"
                        .formatted(
                                Plural.of(plan.objectCount(), "object"),
                                Plural.of(plan.versionCount(), "version")));
        List<String> missing =
                selection.buckets().stream()
                        .filter(name -> !plan.buckets().contains(name))
                        .sorted()
                        .toList();
        if (!missing.isEmpty()) {
            throw new OperatorException(
                    "nothing was recovered, because no object of %s was found. Check --bucket, the disks and the key file"
                            .formatted(String.join(", ", missing)));
        }
        target.begin(plan.buckets());
        ParallelKeys.drain(plan.packs(), PACKS_IN_FLIGHT, pack -> restorePack(pack, target));
        ParallelKeys.drain(
                plan.objects(), PARALLELISM, object -> object.forEach(one -> restore(one, target)));
        target.finish();
        return new SalvageReport(
                scanner.streamCount() + logged.unreadableCount(),
                scanner.unlabelledCount() + logged.unreadableCount(),
                scanner.incompleteCount(),
                logged.inlineCount(),
                plan.objectCount(),
                versions.count(),
                bytes.sum(),
                failed.sum(),
                logged.hasFailed());
    }

    private void restorePack(Collection<FoundVersion> pack, SalvageTarget target)
            throws IOException {
        // With forks, a pack has more versions than entries.
        var batches = pack.stream().gather(Gatherers.windowFixed(PackShape.ENTRIES_MAX)).iterator();
        while (batches.hasNext()) {
            ParallelKeys.drain(
                    withBytes(batches.next()),
                    PARALLELISM / PACKS_IN_FLIGHT,
                    one -> restore(one, target));
        }
    }

    /**
     * Reads a pack once, and returns its versions with inline bodies, which have the same
     * ciphertext. Those of a damaged pack stay as they are: single entries or their copies may
     * still be intact.
     */
    private Iterable<FoundVersion> withBytes(List<FoundVersion> members) throws IOException {
        List<Packed> bodies = members.stream().map(one -> (Packed) one.body()).toList();
        Optional<ChunkLocation> location = scanner.locate(bodies.getFirst().pack());
        if (location.isEmpty()) {
            return members;
        }
        try {
            List<byte[]> read = path.packs().ciphertexts(location.get(), bodies);
            return () ->
                    IntStream.range(0, members.size())
                            .mapToObj(i -> {
                                Packed body = bodies.get(i);
                                var inline =
                                        new Inline(
                                                body.key(),
                                                Bytes.copyOf(read.get(i)),
                                                body.lengthBytes());
                                return members.get(i).withBody(inline);
                            })
                            .iterator();
        } catch (IngestException _) {
            return members;
        }
    }

    private void restore(FoundVersion version, SalvageTarget target) {
        Path file = DurableFiles.temporarySibling(target.scratch().resolve("object"));
        try {
            switch (version.body()) {
                case Streamed(List<StreamManifest> streams) -> write(version, streams, file);
                case Packed _ -> writeEntry(version, file);
                case Inline body ->
                        Files.write(file, inlineBodies.with(key(version)).decrypt(body));
            }
            target.store(version, file);
            versions.increment();
            bytes.add(version.sizeBytes());
        } catch (ScratchException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            failed.increment();
            progress.accept("not restored: " + version + ": " + target.describe(e));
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
    private void writeEntry(FoundVersion version, Path file) throws IOException {
        IngestException failure = null;
        for (Packed copy : found.entriesOf(version)) {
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
        scratch.close();
        disks.close();
    }
}
