package io.cyxcloud.jobs.s3client.http;

import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.XmlElement;
import java.io.IOException;
import java.util.Objects;

/** An S3 error response. */
public final class RejectedRequestException extends IOException {
    private static final long serialVersionUID = 1L;

    private final int status;
    private final String code;

    private RejectedRequestException(int status, String code, String text) {
        super("HTTP %d %s %s".formatted(status, code, text).strip());
        this.status = status;
        this.code = code;
    }

    static RejectedRequestException of(int status, byte[] body) {
        try {
            if (body.length > 0) {
                XmlElement error = XmlElement.parseResponse(body, "Error");
                String message = error.childText("Message");
                return new RejectedRequestException(
                        status,
                        Objects.toString(error.childText("Code"), ""),
                        message == null ? "" : "(" + message + ")");
            }
            return new RejectedRequestException(status, "", "");
        } catch (S3Exception e) {
            return new RejectedRequestException(status, "", "(not an S3 response)");
        }
    }

    /** Returns the HTTP status behind a failure, or 0 if there was no response. */
    public static int statusOf(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof RejectedRequestException rejected) {
                return rejected.status;
            }
        }
        return 0;
    }

    public int status() {
        return status;
    }

    /** Returns S3's error code; empty if the response has none. */
    public String code() {
        return code;
    }

    /** Returns whether the same request may succeed later. */
    public boolean isTransient() {
        return status == 429
                || code.equals("RequestTimeout")
                || (status >= 500 && status != 501 && status != 507);
    }
}
