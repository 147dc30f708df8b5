package io.cyxcloud.shardstore.engine.log;

import java.io.IOException;

/** Classifies I/O exceptions by their operating system error message. Pure. */
public final class DiskErrors {
    private DiskErrors() {}

    /** Returns true for EIO: the disk could not read or write the bytes. */
    public static boolean isMediaError(IOException failure) {
        return String.valueOf(failure.getMessage()).contains("Input/output error");
    }

    /** Returns true for EMFILE, ENFILE or ENOMEM, which do not indicate a disk problem. */
    public static boolean isResourceExhaustion(IOException failure) {
        String message = String.valueOf(failure.getMessage());
        return message.contains("Too many open files")
                || message.contains("Cannot allocate memory");
    }

    /** Returns true for ENOSPC or EDQUOT. */
    public static boolean isFull(Exception failure) {
        String message = String.valueOf(failure.getMessage());
        return message.contains("No space left") || message.contains("quota exceeded");
    }
}
