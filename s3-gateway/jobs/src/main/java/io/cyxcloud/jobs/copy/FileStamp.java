package io.cyxcloud.jobs.copy;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.Objects;

/**
 * The state of a file. It differs after the file was written or replaced, unless the write fell
 * into the same tick of the file system's clock as the one before, or {@linkplain
 * #exposeMappedWrites went through a memory mapping}.
 *
 * @param inode identifies the file on this machine. Renaming a directory or redirecting a link puts
 *     another file at a path without changing any of its times
 * @param changed the inode's ctime, which unlike {@code modified} cannot be set back
 */
public record FileStamp(String inode, long sizeBytes, FileTime modified, FileTime changed) {
    /** Follows links. Blocking. */
    public static FileStamp read(Path file) throws IOException {
        Map<String, Object> found =
                Files.readAttributes(file, "unix:dev,ino,size,lastModifiedTime,ctime");
        return new FileStamp(
                found.get("dev") + ":" + found.get("ino"),
                (Long) Objects.requireNonNull(found.get("size")),
                (FileTime) Objects.requireNonNull(found.get("lastModifiedTime")),
                (FileTime) Objects.requireNonNull(found.get("ctime")));
    }

    /**
     * Makes the next write through a memory mapping change the file's stamp. Linux updates the
     * times only when a clean page is written, so this writes the dirty ones back. Call it after
     * reading the stamp and before reading the content. It has no effect on tmpfs. Blocking.
     */
    static void exposeMappedWrites(Path file) {
        try (FileChannel channel = FileChannel.open(file)) {
            channel.force(false);
        } catch (IOException _) {
            // Read-only file systems cannot sync. Reading the content reports any other failure.
        }
    }

    boolean equalsButCtime(FileStamp other) {
        return equals(new FileStamp(other.inode, other.sizeBytes, other.modified, changed));
    }
}
