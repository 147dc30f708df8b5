package io.cyxcloud.runtime.error;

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
}
