package io.cyxcloud.events.notification;

import java.util.Optional;
import java.util.stream.Stream;

/** S3 event notification types, including the wildcard groups. */
public enum EventType {
    OBJECT_CREATED("ObjectCreated:*"),
    OBJECT_CREATED_PUT("ObjectCreated:Put"),
    OBJECT_CREATED_POST("ObjectCreated:Post"),
    OBJECT_CREATED_COPY("ObjectCreated:Copy"),
    OBJECT_CREATED_UPLOAD("ObjectCreated:CompleteMultipartUpload"),
    OBJECT_REMOVED("ObjectRemoved:*"),
    OBJECT_REMOVED_DELETE("ObjectRemoved:Delete"),
    OBJECT_REMOVED_MARKER("ObjectRemoved:DeleteMarkerCreated"),
    LIFECYCLE_EXPIRATION("LifecycleExpiration:*"),
    LIFECYCLE_EXPIRATION_DELETE("LifecycleExpiration:Delete"),
    LIFECYCLE_EXPIRATION_MARKER("LifecycleExpiration:DeleteMarkerCreated"),
    MULTIPART_UPLOAD("MultipartUpload:*"),
    MULTIPART_PART_UPLOADED("MultipartUpload:PartUploaded"),
    MULTIPART_PART_COPIED("MultipartUpload:PartCopied"),
    MULTIPART_ABORTED("MultipartUpload:Aborted"),
    OBJECT_TAGGING("ObjectTagging:*"),
    OBJECT_TAGGING_PUT("ObjectTagging:Put"),
    OBJECT_TAGGING_DELETE("ObjectTagging:Delete"),
    OBJECT_ANNOTATION("ObjectAnnotation:*"),
    OBJECT_ANNOTATION_PUT("ObjectAnnotation:Put"),
    OBJECT_ANNOTATION_DELETE("ObjectAnnotation:Delete"),
    OBJECT_ACL_PUT("ObjectAcl:Put"),
    OBJECT_RETENTION_PUT("ObjectRetention:Put"),
    /** Never occurs. It is among the defaults of MinIO's clients. */
    OBJECT_ACCESSED("ObjectAccessed:*"),
    /** Only for listeners, like the next. MinIO reports both with the asterisk. */
    BUCKET_CREATED("BucketCreated:*"),
    BUCKET_REMOVED("BucketRemoved:*"),
    LIFECYCLE_TRANSITION("LifecycleTransition");

    private final String text;

    EventType(String text) {
        this.text = text;
    }

    /** Returns the name used in notifications. */
    public String text() {
        return text;
    }

    /** Returns the type whose {@link #text} is the given name. */
    public static Optional<EventType> of(String text) {
        return Stream.of(values()).filter(type -> type.text.equals(text)).findFirst();
    }

    public boolean isOfBucket() {
        return this == BUCKET_CREATED || this == BUCKET_REMOVED;
    }

    /** Returns whether this type is {@code other} or a wildcard that includes it. */
    public boolean covers(EventType other) {
        return this == other
                || (text.endsWith("*")
                        && other.text.startsWith(text.substring(0, text.length() - 1)));
    }
}
