package io.cyxcloud.cli.options;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.jobs.copy.PinnedFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;

/**
 * Writes the files that a command's options name, and creates missing directories. Another user
 * cannot redirect them with a link; see {@link PinnedFile}. Blocking and thread-safe.
 */
public final class OutputFiles {
    private OutputFiles() {}

    /** Throws before the work begins if a file cannot be written, or is a link or a device. */
    public static void prepare(Path file) throws IOException {
        var _ =
                PinnedFile.withParent(
                        file,
                        true,
                        parent -> {
                            Path entry = parent.entry(file);
                            DurableFiles.requireRegularIfPresent(entry, LinkOption.NOFOLLOW_LINKS);
                            if (!Files.isWritable(parent.path())) {
                                throw new AccessDeniedException(file.toString());
                            }
                            return file;
                        });
    }

    /** See {@link DurableFiles#replace}. */
    public static void replace(Path file, String text, FileAttribute<?>... attributes)
            throws IOException {
        var _ =
                PinnedFile.withParent(
                        file,
                        true,
                        parent -> {
                            DurableFiles.replace(parent.entry(file), text, attributes);
                            return file;
                        });
    }
}
