package io.cyxcloud.tools.salvage;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.file.FilePrograms;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.PinnedFile;
import io.cyxcloud.tools.salvage.core.FoundVersion;
import io.cyxcloud.tools.transfer.TransferLocation;
import io.cyxcloud.tools.transfer.TransferLocation.Local;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.Collection;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/**
 * Restores salvaged objects into a directory, with one subdirectory per bucket. Only the newest
 * version of an object is kept. Files are durable only after {@link #finish}.
 */
public final class DirectoryTarget implements SalvageTarget, AutoCloseable {
    /** Above this, one sync of the file system is cheaper, although it waits for other writers. */
    private static final int FILES_SYNCED_MAX = 1_000;

    private static final String ADVICE = "; restore it with --to s3://";

    private final LongAdder storedCount = new LongAdder();
    private final Path given;

    /** Clients chose the names and the content, so no other user may redirect the files. */
    private final PinnedFile pinned;

    /** Claims the directory; see {@link PinnedFile#claimEmptyDirectory}. */
    public DirectoryTarget(Path directory) throws IOException {
        this.given = directory;
        this.pinned = PinnedFile.claimEmptyDirectory(directory);
    }

    @Override
    public void begin(Collection<String> buckets) throws IOException {
        for (String bucket : buckets) {
            DurableFiles.createDirectories(pinned.path().resolve(bucket));
        }
    }

    @Override
    public void store(FoundVersion version, Path file) throws IOException {
        String key = version.origin().key();
        boolean isMarker = key.endsWith("/") && version.sizeBytes() == 0;
        String name = isMarker ? key.substring(0, key.length() - 1) : key;
        TransferLocation place;
        try {
            place = new Local(pinned.path().resolve(version.origin().bucket())).resolve(name);
        } catch (OperatorException e) {
            throw new OperatorException("its key is not a valid file name" + ADVICE, e);
        }
        if (place instanceof Local(Path target)) {
            storedCount.increment();
            Path parent = isMarker ? target : Objects.requireNonNull(target.getParent());
            if (!Files.isDirectory(parent)) {
                Files.createDirectories(parent);
            }
            if (!isMarker) {
                Files.setLastModifiedTime(file, FileTime.fromMillis(version.timestampMs()));
                Files.move(file, target, StandardCopyOption.ATOMIC_MOVE);
            }
        }
    }

    @Override
    public String describe(Exception failure) {
        String text =
                failure instanceof FileAlreadyExistsException e
                        ? e.getFile() + " is another object's file" + ADVICE
                        : OperatorException.describe(failure);
        return text.replace(pinned.path().toString(), given.toString());
    }

    @Override
    public void finish() throws IOException {
        if (storedCount.sum() <= FILES_SYNCED_MAX) {
            DurableFiles.syncTree(pinned.path());
            return;
        }
        // Java has no syncfs(2).
        FilePrograms.run("the restored files may be incomplete", pinned.path(), "sync", "-f");
    }

    @Override
    public Path scratch() {
        return pinned.path();
    }

    @Override
    public void close() {
        pinned.close();
    }
}
