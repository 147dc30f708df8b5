package io.cyxcloud.infra.salvage;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.infra.OperatorException;
import io.cyxcloud.infra.salvage.core.FoundVersion;
import io.cyxcloud.infra.transfer.Place;
import io.cyxcloud.infra.transfer.Place.Local;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Collection;

/**
 * Restores salvaged objects into a directory, with one subdirectory per bucket. Only the newest version of an object is kept.
 */
public final class FolderTarget implements SalvageTarget {
    private final Path folder;

    /**
 * Creates the directory.
 * @throws OperatorException if it exists and is not empty
 */
    public FolderTarget(Path folder) throws IOException {
        this.folder = DurableFiles.createDirectories(folder.toAbsolutePath());
        try (var there = Files.list(folder)) {
            if (there.findAny().isPresent()) {
                throw new OperatorException(folder + " is not empty");
            }
        }
    }

    @Override
    public void begin(Collection<String> buckets) throws IOException {
        for (String bucket : buckets) {
            DurableFiles.createDirectories(folder.resolve(bucket));
        }
    }

    @Override
    public void take(FoundVersion version, Path file) throws IOException {
        String key = version.origin().key();
        Place place = new Local(folder.resolve(version.origin().bucket())).below(key);
        if (place instanceof Local(Path target)) {
            if (key.endsWith("/") && version.sizeBytes() == 0) { // The object is a directory marker.
                DurableFiles.createDirectories(target);
                return;
            }
            DurableFiles.createParents(target);
            Files.setLastModifiedTime(file, FileTime.fromMillis(version.atMs()));
            DurableFiles.move(file, target);
        }
    }

    @Override
    public Path scratch() {
        return folder;
    }
}
