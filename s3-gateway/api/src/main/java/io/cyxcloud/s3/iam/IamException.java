package io.cyxcloud.s3.iam;

/** Rejects a request with an IAM error. */
final class IamException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final IamError error;

    IamException(IamError error, String message) {
        super(message, null, false, false);
        this.error = error;
    }

    IamError error() {
        return error;
    }
}
