package io.cyxcloud.runtime.scratch;

import io.cyxcloud.runtime.error.OperatorException;
import java.nio.file.Path;

/** Scratch space has failed, so the work that uses it has no result. */
public final class ScratchException extends OperatorException {
    private static final long serialVersionUID = 1L;

    ScratchException(String message) {
        super(message);
    }

    ScratchException(Path directory, Exception cause) {
        super(
                "cannot use temporary files in %s (%s). Set TMPDIR to a directory with enough space"
                        .formatted(directory, cause.getMessage()),
                cause);
    }
}
