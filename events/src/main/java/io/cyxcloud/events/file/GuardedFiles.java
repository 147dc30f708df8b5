package io.cyxcloud.events.file;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reads keys, certificates and credentials. If a private directory in a place such as {@code /tmp}
 * is deleted, any user can take its path and plant files there. So a file below a {@linkplain
 * #guard guarded} directory is read only if the directory has its owner both before and after the
 * file is opened. Other files are read as usual. Blocking and thread-safe.
 */
public final class GuardedFiles {
    private static final int WRITABLE_BY_OTHERS = 0b000_010_010;

    /** User ids, with one entry for each run directory that this process uses. */
    private static final Map<Path, Long> OWNERS = new ConcurrentHashMap<>();

    private GuardedFiles() {}

    /** Makes this process read the files below a directory only while this user controls it. */
    public static void guard(Path directory, long userId) {
        OWNERS.put(directory.toAbsolutePath(), userId);
    }

    /** Returns whether a path is a directory, and no link, that only this user can write. */
    public static boolean isControlledBy(long userId, Path directory) {
        try {
            Map<String, Object> unix =
                    Files.readAttributes(
                            directory, "unix:uid,mode,isDirectory", LinkOption.NOFOLLOW_LINKS);
            return unix.get("isDirectory") instanceof Boolean isDirectory
                    && isDirectory
                    && unix.get("uid") instanceof Integer owner
                    && Integer.toUnsignedLong(owner) == userId
                    && unix.get("mode") instanceof Integer mode
                    && (mode & WRITABLE_BY_OTHERS) == 0;
        } catch (IOException e) {
            return false;
        }
    }

    /** Opens a file. Also throws {@link IOException} if another user could have planted it. */
    public static InputStream open(Path file) throws IOException {
        requireNotPlanted(file); // opening a planted pipe would block
        InputStream in = Files.newInputStream(file);
        try {
            requireNotPlanted(file);
            return in;
        } catch (IOException e) {
            in.close();
            throw e;
        }
    }

    /** Reads a whole file, like {@link #open}. */
    public static byte[] readBytes(Path file) throws IOException {
        try (InputStream in = open(file)) {
            return in.readAllBytes();
        }
    }

    /** Reads a whole file, like {@link #open}. Also throws if it is not UTF-8. */
    public static String readText(Path file) throws IOException {
        return StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(readBytes(file)))
                .toString();
    }

    private static void requireNotPlanted(Path file) throws IOException {
        for (Path above = file.toAbsolutePath(); above != null; above = above.getParent()) {
            Long owner = OWNERS.get(above);
            if (owner != null && !isControlledBy(owner, above)) {
                throw Files.notExists(above, LinkOption.NOFOLLOW_LINKS)
                        ? new NoSuchFileException(file.toString())
                        : new IOException(
                                "%s is not trusted, because %s is a link, belongs to another user or is writable by others"
                                        .formatted(file, above));
            }
        }
    }
}
