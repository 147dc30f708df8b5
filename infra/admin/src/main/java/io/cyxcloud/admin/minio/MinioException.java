package io.cyxcloud.admin.minio;

import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.request.Reply;

/** A rejection with an error code that MinIO's clients act on. */
final class MinioException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final int status;
    private final String code;

    MinioException(int status, String code, String message) {
        super(message);
        this.status = status;
        this.code = code;
    }

    /** Returns the rejection that a failure amounts to, or throws the failure if it is a fault. */
    static MinioException of(RuntimeException failure) {
        if (failure instanceof MinioException e) {
            return e;
        }
        if (failure instanceof S3Exception e) {
            return new MinioException(e.error().status(), e.error().code(), e.text());
        }
        AdminException known = AdminException.of(failure).orElseThrow(() -> failure);
        String code =
                switch (known.status()) {
                    case 401, 403 -> "AccessDenied";
                    case 429, 503 -> "ServiceUnavailable";
                    default -> "XMinioAdminInvalidArgument";
                };
        return new MinioException(known.status(), code, String.valueOf(known.getMessage()));
    }

    /** The kind is User, Group or Policy. */
    static MinioException missing(String kind, String name) {
        return new MinioException(
                404, "XMinioAdminNoSuch" + kind, "%s %s does not exist".formatted(kind, name));
    }

    Reply reply(String path, String requestId) {
        return MinioCall.json(
                        MinioCall.object()
                                .put("Code", code)
                                .put("Message", getMessage())
                                .put("Resource", path)
                                .put("RequestId", requestId))
                .withStatus(status);
    }
}
