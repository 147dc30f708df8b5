package io.cyxcloud.s3.protocol.core;

import java.util.Locale;

/** The gateway operation that handles a request. */
public enum Operation {
    LIST_BUCKETS,
    CREATE_BUCKET,
    HEAD_BUCKET,
    DELETE_BUCKET,
    GET_BUCKET_LOCATION,
    GET_BUCKET_ACL,
    /** Serves GET and PUT. */
    BUCKET_VERSIONING,
    /** Serves GET, PUT and DELETE. */
    BUCKET_TAGGING,
    /** Serves S3 Control's ListTagsForResource, TagResource and UntagResource. */
    RESOURCE_TAGS,
    /** Serves GET and PUT. */
    OBJECT_LOCK_CONFIGURATION,
    /** Serves GET, PUT and DELETE. */
    BUCKET_CORS,
    /** Serves GET, PUT and DELETE. */
    BUCKET_LIFECYCLE,
    /** Serves GET, PUT and DELETE. */
    BUCKET_ENCRYPTION,
    /** Serves GET and PUT. */
    BUCKET_DEFAULT_STORAGE_CLASS,
    /** Serves GET, PUT and DELETE. */
    PUBLIC_ACCESS_BLOCK,
    /** Serves GET, PUT and DELETE. */
    OWNERSHIP_CONTROLS,
    PUT_BUCKET_ACL,
    /** Serves GET, PUT and DELETE. */
    BUCKET_POLICY,
    GET_BUCKET_POLICY_STATUS,
    /** Serves GET and PUT. */
    BUCKET_NOTIFICATION,
    LISTEN_BUCKET_NOTIFICATION,
    LISTEN_NOTIFICATION,
    /** Serves GET and PUT. */
    BUCKET_LOGGING,
    /** Serves GET, PUT and DELETE. */
    BUCKET_WEBSITE,
    /** Serves GET, PUT and DELETE. A GET without an id lists the configurations. */
    BUCKET_INVENTORY,
    /** Serves GET, PUT and DELETE. */
    BUCKET_REPLICATION,
    /** Reads a setting that cannot be enabled here, such as acceleration. */
    GET_BUCKET_SETTING,
    /** Writes request payment, acceleration or ABAC, which can only be set to off. */
    PUT_BUCKET_SETTING,
    LIST_OBJECTS,
    LIST_OBJECTS_V2,
    LIST_OBJECT_VERSIONS,
    LIST_MULTIPART_UPLOADS,
    DELETE_OBJECTS,
    /** A form upload, which is handled as PutObject once its fields are read. */
    POST_OBJECT,
    PUT_OBJECT,
    COPY_OBJECT,
    GET_OBJECT,
    HEAD_OBJECT,
    RESTORE_OBJECT,
    DELETE_OBJECT,
    GET_OBJECT_ACL,
    PUT_OBJECT_ACL,
    GET_OBJECT_ATTRIBUTES,
    UPDATE_OBJECT_ENCRYPTION,
    PUT_OBJECT_ANNOTATION,
    GET_OBJECT_ANNOTATION,
    DELETE_OBJECT_ANNOTATION,
    LIST_OBJECT_ANNOTATIONS,
    /** Serves GET, PUT and DELETE. */
    OBJECT_TAGGING,
    /** Serves GET and PUT. */
    OBJECT_RETENTION,
    /** Serves GET and PUT. */
    OBJECT_LEGAL_HOLD,
    CREATE_MULTIPART_UPLOAD,
    UPLOAD_PART,
    UPLOAD_PART_COPY,
    COMPLETE_MULTIPART_UPLOAD,
    ABORT_MULTIPART_UPLOAD,
    GET_PART,
    LIST_PARTS;

    private final String text = name().toLowerCase(Locale.ROOT);

    /** Returns the name used in access records and metrics, such as {@code put_object}. */
    public String text() {
        return text;
    }
}
