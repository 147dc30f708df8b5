package io.cyxcloud.runtime.error;

import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;

/**
 * A problem that the operator must fix. The message is a single line that names the problem and its
 * location.
 */
public class OperatorException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public OperatorException(String message) {
        super(message);
    }

    public OperatorException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Describes a failure for the user. The message of some file errors is only the path. */
    public static String describe(Exception failure) {
        return switch (failure) {
            case AccessDeniedException e -> e.getFile() + ": permission denied";
            case NoSuchFileException e -> e.getFile() + " does not exist";
            case FileAlreadyExistsException e -> e.getFile() + " already exists";
            case FileSystemException e when e.getReason() == null -> e.toString();
            default -> String.valueOf(failure.getMessage());
        };
    }
}
