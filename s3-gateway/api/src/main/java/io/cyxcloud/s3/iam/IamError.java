package io.cyxcloud.s3.iam;

import io.cyxcloud.events.identity.IdentityRejection;
import io.cyxcloud.s3.protocol.core.S3Exception;

/** The IAM and STS error codes. */
enum IamError {
    ACCESS_DENIED("AccessDenied", 403),
    DELETE_CONFLICT("DeleteConflict", 409),
    ENTITY_ALREADY_EXISTS("EntityAlreadyExists", 409),
    /**
     * An identity provider's token expired. The next constant is for CyxCloud's own session tokens.
     */
    EXPIRED_IDENTITY_TOKEN("ExpiredTokenException", 400),
    EXPIRED_TOKEN("ExpiredToken", 403),
    IDP_COMMUNICATION_ERROR("IDPCommunicationError", 400),
    INCOMPLETE_SIGNATURE("IncompleteSignature", 400),
    INVALID_ACTION("InvalidAction", 400),
    INVALID_CLIENT_TOKEN_ID("InvalidClientTokenId", 403),
    INVALID_IDENTITY_TOKEN("InvalidIdentityToken", 400),
    INVALID_INPUT("InvalidInput", 400),
    LIMIT_EXCEEDED("LimitExceeded", 409),
    MALFORMED_POLICY_DOCUMENT("MalformedPolicyDocument", 400),
    MISSING_AUTHENTICATION_TOKEN("MissingAuthenticationToken", 403),
    NO_SUCH_ENTITY("NoSuchEntity", 404),
    PACKED_POLICY_TOO_LARGE("PackedPolicyTooLarge", 400),
    SERVICE_FAILURE("ServiceFailure", 500),
    SERVICE_UNAVAILABLE("ServiceUnavailable", 503),
    SIGNATURE_DOES_NOT_MATCH("SignatureDoesNotMatch", 403),
    VALIDATION_ERROR("ValidationError", 400);

    private final String code;
    private final int status;

    IamError(String code, int status) {
        this.code = code;
        this.status = status;
    }

    String code() {
        return code;
    }

    /** Returns the HTTP status. */
    int status() {
        return status;
    }

    IamException failure(String message) {
        return new IamException(this, message);
    }

    static IamError of(IdentityRejection reason) {
        return switch (reason) {
            case ENTITY_ALREADY_EXISTS -> ENTITY_ALREADY_EXISTS;
            case NO_SUCH_ENTITY -> NO_SUCH_ENTITY;
            case DELETE_CONFLICT -> DELETE_CONFLICT;
            case LIMIT_EXCEEDED -> LIMIT_EXCEEDED;
            case INVALID_INPUT -> INVALID_INPUT;
        };
    }

    /** Converts an S3 error to its IAM equivalent. */
    static IamException of(S3Exception rejected) {
        IamError error =
                switch (rejected.error()) {
                    case INVALID_ACCESS_KEY_ID, INVALID_TOKEN -> INVALID_CLIENT_TOKEN_ID;
                    case EXPIRED_TOKEN -> EXPIRED_TOKEN;
                    case SIGNATURE_DOES_NOT_MATCH, REQUEST_TIME_TOO_SKEWED ->
                            SIGNATURE_DOES_NOT_MATCH;
                    case ACCESS_DENIED -> MISSING_AUTHENTICATION_TOKEN;
                    case MALFORMED_POLICY -> MALFORMED_POLICY_DOCUMENT;
                    case SERVICE_UNAVAILABLE, SLOW_DOWN -> SERVICE_UNAVAILABLE;
                    case AUTHORIZATION_HEADER_MALFORMED -> INCOMPLETE_SIGNATURE;
                    default -> rejected.error().status() < 500 ? VALIDATION_ERROR : SERVICE_FAILURE;
                };
        return error.failure(rejected.text());
    }
}
