package io.cyxcloud.infra.salvage;

import static java.util.Objects.requireNonNull;

import io.cyxcloud.events.chunk.PlacementEvent;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.infra.salvage.DiskSurvey.Code;
import io.cyxcloud.infra.salvage.core.FoundObject;
import io.cyxcloud.infra.salvage.core.FoundStream;
import io.cyxcloud.infra.salvage.core.FoundVersion;
import io.cyxcloud.ingest.ChunkDirectory;
import io.cyxcloud.ingest.DataPath;
import io.cyxcloud.ingest.IngestConfig;
import io.cyxcloud.ingest.InlineBodies;
import io.cyxcloud.ingest.StreamReader;
import io.cyxcloud.ingest.seal.KeyChoice;
import io.cyxcloud.ingest.seal.KeyRing;
import io.cyxcloud.ingest.shards.DataPathLog;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Restores objects from the disks of stopped nodes, using the normal read path. Blocking; an instance supports one run.
 */
public final class Salvage implements AutoCloseable {
    private static final int AT_ONCE = 8;

    private final NodeDisks disks;
    private final InlineBodies inlineBodies;
    private final List<Code> codes = new ArrayList<>();
    private final Consumer<String> says;
    private final LongAdder versions = new LongAdder();
    private final LongAdder bytes = new LongAdder();
    private final LongAdder failed = new LongAdder();

    /**
 * Selects the objects to restore.
 * @param buckets the bucket names; empty for all buckets
 * @param allVersions whether to restore older versions too
 */
    public record Wanted(Set<String> buckets, boolean allVersions) {
        public Wanted {
            buckets = Set.copyOf(buckets);
        }
    }

    /**
 * Opens all disks under the given directories.
 * @param says receives progress lines
 */
    public Salvage(List<Path> folders, KeyRing keys, Consumer<String> says) throws IOException {
        this.disks = NodeDisks.open(folders, says);
        this.says = says;
        for (StorageClass storageClass : StorageClass.ALL) {
            ChunkDirectory directory = disks.directory(storageClass);
            DataPath path =
                    new DataPath(
                            IngestConfig.DEFAULT, directory, disks, keys, new Silence(), "salvage");
            codes.add(new Code(storageClass, directory, path));
        }
        this.inlineBodies = new InlineBodies(keys);
    }

    /**
 * Restores the selected objects to the target.
 */
    public SalvageReport run(Wanted wanted, SalvageTarget target) throws IOException {
        says.accept("reading stream labels on %d disks".formatted(disks.count()));
        DiskSurvey survey = new DiskSurvey(disks, codes, says);
        List<FoundStream> streams = survey.run();
        Optional<LoggedObjects> logged = LogCopies.read(disks.folders(), says);
        try {
            List<FoundVersion> small = logged.map(LoggedObjects::versions).orElse(List.of());
            List<FoundObject> objects = wanted(wanted, FoundObject.of(streams, small));
            says.accept(
                    "found %,d objects in %,d streams and %,d bodies in the log"
                            .formatted(objects.size(), streams.size(), small.size()));
            target.begin(new TreeSet<>(objects.stream().map(FoundObject::bucket).toList()));
            bringBack(objects, logged.orElse(null), target);
            return new SalvageReport(
                    survey.streamCount(),
                    survey.unlabelledCount(),
                    survey.incompleteCount(),
                    small.size(),
                    objects.size(),
                    versions.sum(),
                    bytes.sum(),
                    failed.sum());
        } finally {
            if (logged.isPresent()) {
                logged.get().close();
            }
        }
    }

    private static List<FoundObject> wanted(Wanted wanted, List<FoundObject> objects) {
        return objects.stream()
                .filter(object ->
                        wanted.buckets().isEmpty() || wanted.buckets().contains(object.bucket()))
                .map(object -> wanted.allVersions() ? object : object.newest())
                .toList();
    }

    private void bringBack(
            List<FoundObject> objects, @Nullable LoggedObjects logged, SalvageTarget target) {
        try (ExecutorService workers =
                Executors.newFixedThreadPool(AT_ONCE, Thread.ofVirtual().factory())) {
            objects.forEach(object ->
                    workers.execute(() ->
                            object.versions()
                                    .forEach(version -> bringBack(version, logged, target))));
        }
    }

    private void bringBack(
            FoundVersion version, @Nullable LoggedObjects logged, SalvageTarget target) {
        Path file = target.scratch().resolve("." + UUID.randomUUID() + ".part");
        try {
            switch (version.body()) {
                case Streamed(List<StreamManifest> streams) -> write(version, streams, file);
                case Inline body ->
                        Files.write(
                                file,
                                inlineBodies
                                        .with(key(version))
                                        .open(requireNonNull(logged).whole(body)));
            }
            target.take(version, file);
            versions.increment();
            bytes.add(version.sizeBytes());
        } catch (IOException | RuntimeException e) {
            failed.increment();
            says.accept("not restored: " + version + ": " + e.getMessage());
        } finally {
            delete(file);
        }
    }

    private void write(FoundVersion version, List<StreamManifest> streams, Path file)
            throws IOException {
        StreamReader reader = reader(version);
        try (FileChannel out =
                FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            reader.read(streams, 0, version.sizeBytes(), part -> append(part, out));
        }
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

    private StreamReader reader(FoundVersion version) {
        return codes.stream()
                .filter(code -> code.storageClass().name().equals(version.storageClass()))
                .findFirst()
                .orElseThrow()
                .path()
                .reader()
                .with(key(version));
    }

    private static KeyChoice key(FoundVersion version) {
        return switch (version.origin().encryption()) {
            case null -> KeyChoice.USUAL;
            case Encryption.ByNamedKey named -> KeyChoice.named(named.name(), named.context());
            case Encryption.ByClientKey _ ->
                    throw new IllegalStateException("it is encrypted with a customer-provided key (SSE-C)");
        };
    }

    private void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            says.accept("could not delete " + file + ": " + e.getMessage());
        }
    }

    @Override
    public void close() {
        disks.close();
    }

    /**
 * Discards events, because salvage runs without an event log.
 */
    private static final class Silence implements DataPathLog {
        @Override
        public CompletableFuture<?> append(PlacementEvent event) {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<?> append(ShardEvent event) {
            return CompletableFuture.completedFuture(null);
        }
    }
}
