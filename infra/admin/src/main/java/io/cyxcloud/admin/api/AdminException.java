package io.cyxcloud.admin.api;

import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.NoSuchBucketException;
import io.cyxcloud.placement.api.OutOfHistoryException;
import io.cyxcloud.placement.clone.CloneException;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;

/** A rejected admin request. The message is shown to the caller, and should say what to do. */
public final class AdminException extends OperatorException {
    private static final long serialVersionUID = 1L;

    private final int status;
    private boolean isDuplicate;

    /** Creates a rejection with an HTTP status. */
    public AdminException(int status, String message) {
        super(message);
        this.status = status;
    }

    public static AdminException invalid(String message) {
        return new AdminException(400, message);
    }

    public static AdminException unauthenticated(String message) {
        return new AdminException(401, message);
    }

    public static AdminException denied(String message) {
        return new AdminException(403, message);
    }

    public static AdminException notFound(String message) {
        return new AdminException(404, message);
    }

    public static AdminException conflict(String message) {
        return new AdminException(409, message);
    }

    /** Returns the conflict for something to create that already exists. */
    public static AdminException duplicate(String message) {
        AdminException conflict = conflict(message);
        conflict.isDuplicate = true;
        return conflict;
    }

    /** Returns whether {@link #duplicate} created this in the current process. */
    public boolean isDuplicate() {
        return isDuplicate;
    }

    public static AdminException unavailable(String message) {
        return new AdminException(503, message);
    }

    /** Returns the rejection that an expected failure amounts to, or empty for a fault. */
    public static Optional<AdminException> of(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        return Optional.ofNullable(
                switch (failure) {
                    case AdminException e -> e;
                    case OperatorException _, CloneException _ -> conflict(message);
                    case IllegalArgumentException _, OutOfHistoryException _ -> invalid(message);
                    case NoSuchBucketException _ ->
                            notFound(
                                    "the bucket was deleted during the operation; a new bucket with that name is not affected");
                    case S3Exception e -> new AdminException(e.error().status(), e.text());
                    case MetadataUnavailableException _ ->
                            unavailable(
                                    "metadata is unavailable ("
                                            + message
                                            + "); a requested change may still be applied");
                    case LogUnavailableException _, KafkaException _ ->
                            unavailable("the event log is unavailable: " + message);
                    default -> null;
                });
    }

    /** Returns the HTTP status. */
    public int status() {
        return status;
    }
}
