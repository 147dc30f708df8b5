package io.cyxcloud.cli.options;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.PinnedFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.Set;

/**
 * Writes the files that a command's options name, and creates missing directories. Another user
 * cannot redirect them with a link; see {@link PinnedFile}. Blocking and thread-safe.
 */
public final class OutputFiles {
    private static final Set<StandardOpenOption> NEW_FILE =
            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);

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

    /** Writes the content of a new file. */
    public interface Content<T> {
        T writeTo(FileChannel channel) throws IOException, InterruptedException;
    }

    /**
     * Writes a file that must not exist, durably, and returns the content's result. If that fails,
     * it deletes the file, so that a part never passes for the whole.
     */
    public static <T> T writeNew(Path file, Content<T> content, FileAttribute<?>... attributes)
            throws IOException, InterruptedException {
        FileChannel channel = create(file, attributes);
        try (channel) {
            T result = content.writeTo(channel);
            channel.force(true);
            return result;
        } catch (IOException | InterruptedException | RuntimeException e) {
            PinnedFile.delete(file);
            throw e;
        }
    }

    /** Creates a file that must not exist, durably. The caller must close it. */
    public static FileChannel create(Path file, FileAttribute<?>... attributes) throws IOException {
        return PinnedFile.withParent(
                file,
                true,
                parent -> {
                    FileChannel created;
                    try {
                        created = FileChannel.open(parent.entry(file), NEW_FILE, attributes);
                    } catch (FileAlreadyExistsException e) {
                        throw new OperatorException(file + " already exists; give a new file", e);
                    }
                    try {
                        DurableFiles.sync(parent.path());
                    } catch (IOException e) {
                        created.close();
                        throw e;
                    }
                    return created;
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
