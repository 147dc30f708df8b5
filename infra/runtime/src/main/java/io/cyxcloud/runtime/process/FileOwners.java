package io.cyxcloud.runtime.process;

import com.sun.security.auth.module.UnixSystem;
import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;

/** The owners of files, and the user of this process. Blocking and thread-safe. */
public final class FileOwners {
    public static final long ROOT = 0;

    private FileOwners() {}

    /** Returns the user id of a file's owner, or -1 if it is unknown. */
    public static long of(Path file) {
        try {
            return Integer.toUnsignedLong((Integer) Files.getAttribute(file, "unix:uid"));
        } catch (IOException e) {
            return -1;
        }
    }

    /** Returns the user id of this process. */
    public static long self() {
        // UnixSystem reports 0 for a user without a passwd entry, as in many containers.
        long user = of(Path.of("/proc/self"));
        return user < 0 ? new UnixSystem().getUid() : user;
    }

    /**
     * Throws {@link OperatorException} if root is about to change another user's data, because that
     * user could not open the new files.
     *
     * @param entry a file or directory that the data's owner has created; it may be missing
     */
    public static void requireNoTakeover(Path entry) {
        if (self() != ROOT || of(entry) <= ROOT) {
            return;
        }
        try {
            UserPrincipal owner = Files.getOwner(entry);
            // Some file systems give root's files another owner too.
            Path probe = Files.createFile(DurableFiles.temporarySibling(entry));
            boolean isKept = of(probe) == of(entry);
            Files.delete(probe);
            if (!isKept) {
                throw new OperatorException(
                        "%s belongs to %s, who could not use the files that root would write. Run the command as that user, as in 'runuser -u %<s -- cyxcloud ...'. No data was changed"
                                .formatted(entry, owner));
            }
        } catch (IOException _) {
            // Root cannot write there at all, which the caller finds and reports.
        }
    }
}
