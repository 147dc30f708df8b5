package io.cyxcloud.s3.iam;

/** Rejects a request with an IAM error. */
final class IamException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final IamError error;
    private final String denial;

    IamException(IamError error, String message) {
        this(error, message, error.status() == 403 ? message : "");
    }

    /** {@code denial} is logged for administrators, and never sent to the client. */
    IamException(IamError error, String message, String denial) {
        super(message, null, false, false);
        this.error = error;
        this.denial = denial;
    }

    IamError error() {
        return error;
    }

    String denial() {
        return denial;
    }

    IamException withAdvice(String advice) {
        return new IamException(error, getMessage() + ". " + advice, denial);
    }
}
